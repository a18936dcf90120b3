package io.quorate.protocol.walk;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;

/// What a server with a lost disk has learned from the others: when it may take part again, and
/// from which snapshot. The rules are those of the runtime, which does the same with messages.
public final class Rebuild {
  /// When a server may take part again.
  public enum Rule {
    /// When the group has committed a configuration that was proposed after the disk was lost, and
    /// the server holds a snapshot that reaches it.
    CONFIGURATION_DECIDED,

    /// When all voters have reported the end of their logs, and the server holds a snapshot that
    /// reaches as far. This rule loses committed entries. It exists to show that a walk finds that.
    VOTERS_ASKED
  }

  /// @param leader the leader that it knows
  private record Answer(
      Engine.Epoch epoch, long lastIndex, Optional<NodeId> leader, Configuration configuration) {}

  private final NodeId self;
  private final Rule rule;

  /// The configuration that the group has to commit.
  private final RequestId request;

  /// Servers that have lost their disks give no answer, too.
  private final Map<NodeId, Optional<Answer>> answers = new TreeMap<>();

  private OptionalLong decidedAt = OptionalLong.empty();

  Rebuild(NodeId self, Rule rule, RequestId request) {
    this.self = self;
    this.rule = rule;
    this.request = request;
  }

  /// Whether the leader still has to propose a configuration for this server.
  boolean awaitsDecision() {
    return rule == Rule.CONFIGURATION_DECIDED && decidedAt.isEmpty();
  }

  RequestId request() {
    return request;
  }

  void decided(long index) {
    decidedAt = OptionalLong.of(index);
  }

  void answered(NodeId from, Optional<Engine> engine) {
    answers.put(
        from,
        engine.map(each -> {
          Engine.Status status = each.status();
          return new Answer(
              each.epoch(), status.lastIndex(), status.leader(), status.configuration());
        }));
  }

  /// Starts over: no server has the snapshot that the answers require.
  void forgetAnswers() {
    answers.clear();
  }

  /// How far the snapshot has to reach, if all necessary answers have arrived.
  OptionalLong atLeast() {
    boolean named = false;
    for (Optional<Answer> each : answers.values()) {
      if (each.isPresent() && !each.get().configuration.equals(Configuration.UNKNOWN)) {
        named = true;
        if (!haveAnswered(each.get())) {
          return OptionalLong.empty();
        }
      }
    }
    if (!named || awaitsDecision()) {
      return OptionalLong.empty();
    }
    return rule == Rule.CONFIGURATION_DECIDED
        ? decidedAt
        : answers.values().stream().flatMap(Optional::stream).mapToLong(Answer::lastIndex).max();
  }

  private boolean haveAnswered(Answer answer) {
    Configuration members = answer.configuration;
    boolean all = rule == Rule.CONFIGURATION_DECIDED;
    TreeSet<NodeId> asked = new TreeSet<>(all ? members.members() : members.allVoters());
    answer.leader.ifPresent(asked::add);
    asked.remove(self);
    return answers.keySet().containsAll(asked)
        && (all
            || members.isQuorum(
                voter -> Optional.ofNullable(answers.get(voter)).flatMap(a -> a).isPresent()));
  }

  /// The highest epoch in the answers.
  Engine.Epoch highestEpoch() {
    return answers.values().stream()
        .flatMap(Optional::stream)
        .map(Answer::epoch)
        .max(Comparator.naturalOrder())
        .orElseThrow();
  }
}

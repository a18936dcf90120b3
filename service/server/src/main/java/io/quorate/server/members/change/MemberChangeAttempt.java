package io.quorate.server.members.change;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.Event.ChangeRefused;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Group;
import io.quorate.runtime.MemberDriver;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.event.EventNames;
import io.quorate.server.cluster.ClusterAnswer;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.MemberAnswer;
import io.quorate.server.cluster.MemberCommand;
import io.quorate.server.cluster.MemberList;
import io.quorate.transaction.Scheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Checks a change of the members with the leaders of all groups. This is the first of the phases
/// that [Membership] describes. Used on the node's thread.
final class MemberChangeAttempt {
  /// This server has just joined the group and does not know its members yet. This is transient.
  private static final Outcome<Optional<ChangeRefused.Reason>> JOINING =
      new Outcome.Refused<>(Outcome.Reason.NO_LEADER);

  /// How long a voter may read its files. Clients should get the answer before their own timeout.
  private static final int READING_ELECTION_TIMEOUTS = 3;

  private final MemberChange change;
  private final Membership.Rules rules;
  private final Group<ClusterState, ClusterAnswer> cluster;
  private final Supplier<List<Group<?, ?>>> keyspaces;
  private final EventNames names;
  private final Scheduler scheduler;
  private final long deadline;
  private final Consumer<Outcome<MemberAnswer>> reply;
  private final Consumer<MemberCommand.Change> whenPermitted;

  /// @param keyspaces the groups on every member, except `cluster`
  /// @param deadline until when transient objections are retried, in the time of the scheduler
  /// @param reply receives the answer if the change is refused or its outcome is unknown
  /// @param whenPermitted receives the command if no leader objects
  MemberChangeAttempt(
      MemberChange change,
      Membership.Rules rules,
      Group<ClusterState, ClusterAnswer> cluster,
      Supplier<List<Group<?, ?>>> keyspaces,
      EventNames names,
      Scheduler scheduler,
      long deadline,
      Consumer<Outcome<MemberAnswer>> reply,
      Consumer<MemberCommand.Change> whenPermitted) {
    this.change = change;
    this.rules = rules;
    this.cluster = cluster;
    this.keyspaces = keyspaces;
    this.names = names;
    this.scheduler = scheduler;
    this.deadline = deadline;
    this.reply = reply;
    this.whenPermitted = whenPermitted;
  }

  void begin() {
    Membership.query(
        cluster,
        Consistency.LINEARIZABLE,
        ClusterState::memberList,
        outcome -> {
          switch (outcome) {
            case Outcome.Refused(var reason) -> reply.accept(new Outcome.Refused<>(reason));
            case Outcome.Unknown(var doubt) -> reply.accept(new Outcome.Unknown<>(doubt));
            case Outcome.Done(var memberList, _) -> checkRules(memberList);
          }
        });
  }

  private void checkRules(MemberList memberList) {
    MemberCommand.Change command = change.command().apply(memberList.version());
    Optional<MemberAnswer.Refusal> refusal = memberList.refusal(command);
    if (refusal.isPresent()) {
      reply.accept(new Outcome.Done<>(refusal.get(), 0));
      return;
    }
    List<Group<?, ?>> groups = new ArrayList<>(keyspaces.get());
    groups.add(cluster);
    askGroups(groups, command);
  }

  /// Asks the leaders of all groups at once, because each answer takes long on a slow network.
  private void askGroups(List<Group<?, ?>> groups, MemberCommand.Change command) {
    Map<Group<?, ?>, Outcome<Optional<ChangeRefused.Reason>>> objections = new HashMap<>();
    int[] unanswered = {groups.size()};
    for (Group<?, ?> group : groups) {
      askGroup(
          group,
          answer -> {
            if (!MemberDriver.permits(answer)) {
              objections.put(group, answer);
            }
            if (--unanswered[0] == 0) {
              askAgain(
                  groups.stream().filter(objections::containsKey).iterator(), objections, command);
            }
          });
    }
  }

  /// Asks the leaders again that have objected or not answered, one after the other: all groups may
  /// have the same reason.
  private void askAgain(
      Iterator<Group<?, ?>> groups,
      Map<Group<?, ?>, Outcome<Optional<ChangeRefused.Reason>>> objections,
      MemberCommand.Change command) {
    if (!groups.hasNext()) {
      whenPermitted.accept(command);
      return;
    }
    Group<?, ?> group = groups.next();
    boolean isReading = group.heldChange().filter(held -> !held.isDamaged()).isPresent();
    new RepeatedCheck(
            answer -> askGroup(group, answer),
            scheduler,
            rules.electionTimeout().multipliedBy(isReading ? READING_ELECTION_TIMEOUTS : 1),
            deadline,
            objection -> {
              switch (objection) {
                case Outcome.Refused(var reason) when reason == Outcome.Reason.NO_LEADER ->
                    reply.accept(
                        new Outcome.Done<>(
                            new MemberAnswer.NoLeader(GroupDelay.name(group, names)), 0));
                case Outcome.Refused(var reason) -> reply.accept(new Outcome.Refused<>(reason));
                case Outcome.Unknown(var doubt) -> reply.accept(new Outcome.Unknown<>(doubt));
                case Outcome.Done(var reason, _) when reason.isPresent() ->
                    reply.accept(new Outcome.Done<>(refusalOf(group, reason.get()), 0));
                case Outcome.Done<?> _ -> askAgain(groups, objections, command);
              }
            })
        .begin(Objects.requireNonNull(objections.get(group)));
  }

  private MemberAnswer refusalOf(Group<?, ?> group, ChangeRefused.Reason reason) {
    Configuration current = group.status().engine().configuration();
    return change
        .target()
        .apply(current)
        .flatMap(target -> group.heldChange().filter(held -> held.explains(target, reason)))
        .<MemberAnswer>map(
            held -> new MemberAnswer.LastCopy(GroupDelay.of(group, held, names), held.isDamaged()))
        .orElseGet(() -> new MemberAnswer.Objection(reason));
  }

  /// Finds out whether the leader of a group objects to the change. Skips the question if the
  /// configuration of the group would not change.
  private void askGroup(
      Group<?, ?> group, Consumer<Outcome<Optional<ChangeRefused.Reason>>> answer) {
    group.query(
        Consistency.LINEARIZABLE,
        _ -> true,
        upToDate -> {
          switch (upToDate) {
            case Outcome.Refused(var reason) -> answer.accept(new Outcome.Refused<>(reason));
            case Outcome.Unknown(var doubt) -> answer.accept(new Outcome.Unknown<>(doubt));
            case Outcome.Done(_, var index) -> {
              Engine.Status now = group.status().engine();
              if (now.configuration().equals(Configuration.UNKNOWN)) {
                answer.accept(JOINING);
                return;
              }
              Optional<Configuration> target = change.target().apply(now.configuration());
              if (target.isEmpty()) {
                answer.accept(
                    new Outcome.Done<>(Optional.of(ChangeRefused.Reason.NO_VOTER), index));
              } else if (target.get().equals(now.configuration())) {
                answer.accept(new Outcome.Done<>(Optional.empty(), index));
              } else {
                var _ =
                    MemberDriver.objectionTo(group, now, target.get(), rules.strict())
                        .thenAccept(answer);
              }
            }
          }
        });
  }
}

package io.quorate.server.health;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.Group;
import io.quorate.runtime.GroupHost;
import io.quorate.runtime.event.EventNames;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.Member;
import io.quorate.server.peer.MemberCalls;
import io.quorate.server.placement.MemberPoll;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Builds [ClusterView]s on request. Without requests, it does nothing.
///
/// One poll runs at a time. Requests that arrive meanwhile share the next one, so each gets a view
/// that is newer than itself, and many clients cause no more polls than one. Thread-safe.
public final class HealthChecks {
  /// A member that has not answered after this time is reported as down.
  static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final ClusterState state;
  private final Group<?, ?> cluster;
  private final GroupHost node;
  private final MemberCalls calls;
  private final MemberPoll poll;
  private final EventNames names;
  private final InstantSource clock;

  // Owned by the node's thread.
  private List<Consumer<ClusterView>> waiting = new ArrayList<>();
  private boolean isPolling;

  public HealthChecks(
      ClusterState state,
      Group<?, ?> cluster,
      GroupHost node,
      MemberCalls calls,
      MemberPoll poll,
      EventNames names,
      InstantSource clock) {
    this.state = state;
    this.cluster = cluster;
    this.node = node;
    this.calls = calls;
    this.poll = poll;
    this.names = names;
    this.clock = clock;
  }

  /// @param reply runs on the node's thread, so it should leave the diagnosis to another one
  public void check(Consumer<ClusterView> reply) {
    calls.execute(() -> {
      waiting.add(reply);
      pollIfDue();
    });
  }

  private void pollIfDue() {
    if (isPolling || waiting.isEmpty()) {
      return;
    }
    isPolling = true;
    List<Consumer<ClusterView>> replies = waiting;
    waiting = new ArrayList<>();
    List<Member> members = members();
    poll.askForHealth(
        members.stream().map(member -> new NodeId(member.id())).toList(),
        TIMEOUT,
        report -> {
          isPolling = false;
          ClusterView view =
              new ViewBuilder(state, members, report)
                  .build(calls.self(), clock.instant(), names, node.memberVersions());
          replies.forEach(reply -> reply.accept(view));
          pollIfDue();
        });
  }

  /// Before the first election the state has no members, and the founders stand in for them.
  private List<Member> members() {
    List<Member> members = new ArrayList<>(state.members());
    if (members.isEmpty()) {
      cluster
          .status()
          .engine()
          .configuration()
          .voters()
          .forEach(id -> members.add(Member.added(id.value(), List.of(), false)));
    }
    if (members.stream().noneMatch(member -> member.id() == calls.self().value())) {
      members.add(Member.added(calls.self().value(), List.of(), true));
    }
    return members;
  }
}

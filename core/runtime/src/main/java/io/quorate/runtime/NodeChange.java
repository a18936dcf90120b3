package io.quorate.runtime;

import io.quorate.net.HostPort;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.Event.ChangeRefused;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.MemberNotice;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// One call that adds a node to all groups of a [LiveNode], or removes it from them.
///
/// Each step is derived from a group's committed configuration, and the leader takes it only if
/// that is still in force. The call has no state of its own, so any member can repeat it after a
/// crash. Runs on the caller's thread.
final class NodeChange {
  private final NodeDriver driver;
  private final NodeId subject;
  private final Deadline deadline;
  private final List<Group<?, ?>> groups;

  NodeChange(NodeDriver driver, NodeId subject, Duration timeout) {
    this.driver = driver;
    this.subject = subject;
    this.deadline = new Deadline(driver, timeout);
    this.groups = driver.groups.all();
  }

  /// See [LiveNode#addNode].
  void add(HostPort address) throws InterruptedException, TimeoutException {
    try {
      addToAll(address);
    } catch (RejectedExecutionException _) {
      throw Deadline.stopped();
    }
  }

  private void addToAll(HostPort address) throws InterruptedException, TimeoutException {
    catchUp();
    requireUsable(address);
    driver.onLoop(() -> driver.addresses.expect(subject, address));
    try {
      changeAll(this::withLearner);
      changeAll(this::withVoter);
    } finally {
      if (!driver.isStopped()) {
        driver.onLoop(() -> driver.addresses.stopExpecting(subject));
      }
    }
  }

  /// See [LiveNode#removeNode].
  void remove() throws InterruptedException, TimeoutException {
    try {
      removeFromAll();
    } catch (RejectedExecutionException _) {
      throw Deadline.stopped();
    }
  }

  private void removeFromAll() throws InterruptedException, TimeoutException {
    if (subject.equals(driver.node.self)) {
      throw new IllegalArgumentException(
          "node %s cannot remove itself: call removeNode on another member".formatted(subject));
    }
    catchUp();
    if (!isMember(subject) && !known().containsKey(subject)) {
      throw new IllegalArgumentException("node %s is not a member".formatted(subject));
    }
    changeAll(this::without);
    CompletableFuture<Boolean> stored = new CompletableFuture<>();
    driver.onLoop(() -> {
      driver.addresses.retire(subject);
      driver.node.writes.whenDurable(() -> stored.complete(true));
      driver.task.wakeUp();
    });
    deadline.await(stored, "this node's disk has not stored the removal");
  }

  /// A replica that is behind could take an outdated configuration for the requested one.
  private void catchUp() throws InterruptedException, TimeoutException {
    if (groups.isEmpty()) {
      throw new IllegalStateException("this node hosts no group whose members can change");
    }
    driver.onLoop(driver.addresses::enable);
    for (Group<?, ?> group : groups) {
      String obstacle = noLeader(group);
      while (!(deadline.await(group.query(Consistency.LINEARIZABLE, _ -> true), obstacle)
          instanceof Outcome.Done<Boolean>)) {
        deadline.pause(obstacle);
      }
    }
  }

  private void requireUsable(HostPort address) {
    known()
        .forEach((node, where) -> {
          if (node.equals(subject) && where.isEmpty()) {
            throw removed();
          }
          if (node.equals(subject) && !where.contains(address)) {
            throw new IllegalArgumentException(
                "node %s has the address %s: a node at %s needs another number"
                    .formatted(node, where.getFirst(), address));
          }
          if (!node.equals(subject) && where.contains(address) && isMember(node)) {
            throw new IllegalArgumentException(
                "%s is the address of node %s: remove that node first".formatted(address, node));
          }
        });
  }

  private IllegalArgumentException removed() {
    return new IllegalArgumentException(
        "node %s was removed: add it with a new number and an empty directory".formatted(subject));
  }

  private Map<NodeId, List<HostPort>> known() {
    return driver.loop.call(driver.addresses::known);
  }

  private boolean isMember(NodeId node) {
    return groups.stream().anyMatch(group -> status(group).configuration().isMember(node));
  }

  /// Read between two runs of the node, so it is not older than the answer to a query.
  private Engine.Status status(Group<?, ?> group) {
    return driver.loop.call(() -> group.status().engine());
  }

  private void changeAll(UnaryOperator<Configuration> change)
      throws InterruptedException, TimeoutException {
    for (Group<?, ?> group : groups) {
      Optional<String> obstacle = advance(group, change);
      while (obstacle.isPresent()) {
        deadline.pause(obstacle.get());
        obstacle = advance(group, change);
      }
    }
  }

  /// Requests the change if it is due. Returns why the group is not done yet, if so.
  private Optional<String> advance(Group<?, ?> group, UnaryOperator<Configuration> change) {
    Engine.Status status = status(group);
    Configuration current = status.configuration();
    if (current.isJoint() || status.configurationIndex() > status.commitIndex()) {
      return Optional.of("group %d has not committed %s".formatted(group.number(), current));
    }
    Configuration target = change.apply(current);
    if (target.equals(current)) {
      return Optional.empty();
    }
    long basis = status.commitIndex();
    // The check ends within an election timeout.
    if (status.leader().isEmpty()
        || !(group.objectionTo(target, basis, true).join()
            instanceof Outcome.Done<Optional<ChangeRefused.Reason>>(var objection, _))) {
      return Optional.of(noLeader(group));
    }
    if (objection.isPresent()) {
      return Optional.of(explain(group, target, objection.get()));
    }
    NodeId leader = status.leader().get();
    if (status.leads()) {
      var _ = group.changeMembers(target, basis, true);
    } else {
      MemberNotice request = new MemberNotice.Change(group.number(), target, basis);
      driver.executeUnlessStopped(() -> driver.addresses.send(leader, request));
    }
    return Optional.of(
        "node %s, the leader of group %d, has not made the change; it may need an upgrade"
            .formatted(leader, group.number()));
  }

  private String explain(Group<?, ?> group, Configuration target, ChangeRefused.Reason objection) {
    if (objection == ChangeRefused.Reason.LEARNER_BEHIND) {
      return "node %s is a learner of group %d and has not caught up; it has to run, and to join that group"
          .formatted(subject, group.number());
    }
    if (objection == ChangeRefused.Reason.QUORUM_AT_RISK) {
      return "too few of the members %s of group %d are running".formatted(target, group.number());
    }
    return "the leader of group %d refuses %s: %s".formatted(group.number(), target, objection);
  }

  private static String noLeader(Group<?, ?> group) {
    return "this node reaches no leader of group %d".formatted(group.number());
  }

  // ---- the steps

  private Configuration withLearner(Configuration current) {
    if (List.of().equals(known().get(subject))) {
      throw removed(); // by another call in the meantime
    }
    return current.isMember(subject) ? current : current.withLearners(plus(current.learners()));
  }

  private Configuration withVoter(Configuration current) {
    if (!current.isMember(subject)) {
      throw removed();
    }
    return current.isVoter(subject)
        ? current
        : Configuration.of(plus(current.voters())).withLearners(minus(current.learners()));
  }

  private Configuration without(Configuration current) {
    return Configuration.of(minus(current.voters())).withLearners(minus(current.learners()));
  }

  private List<NodeId> plus(List<NodeId> nodes) {
    return Stream.concat(nodes.stream(), Stream.of(subject)).toList();
  }

  private List<NodeId> minus(List<NodeId> nodes) {
    return nodes.stream().filter(node -> !node.equals(subject)).toList();
  }
}

package io.quorate.runtime;

import io.quorate.net.HostPort;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;

/// A blocking call of [LiveNode#addNode] or [LiveNode#removeNode]: checks its arguments, records
/// the node's address, and waits for a [MemberDriver] in each group. Runs on the caller's thread.
final class MemberCall {
  private final NodeDriver driver;
  private final NodeId subject;
  private final Deadline deadline;
  private final List<Group<?, ?>> groups;
  private boolean isForced;

  MemberCall(NodeDriver driver, NodeId subject, Duration timeout) {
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
      for (Group<?, ?> group : groups) {
        await(group, current -> isRetired() ? current : MemberSteps.withMember(current, subject));
        requireNotRemovedMeanwhile(group);
      }
      for (Group<?, ?> group : groups) {
        await(
            group,
            current ->
                current.isMember(subject) ? MemberSteps.withVoter(current, subject) : current);
        requireNotRemovedMeanwhile(group);
      }
    } finally {
      if (!driver.isStopped()) {
        driver.onLoop(() -> driver.addresses.stopExpecting(subject));
      }
    }
  }

  /// See [LiveNode#removeNode] and [LiveNode#forceRemoveNode].
  void remove(boolean force) throws InterruptedException, TimeoutException {
    isForced = force;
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
    if (!isMember(subject) && !knownAddresses().containsKey(subject)) {
      throw new IllegalArgumentException("node %s is not a member".formatted(subject));
    }
    for (Group<?, ?> group : groups) {
      await(group, this::withoutSubject);
    }
    CompletableFuture<Boolean> stored = new CompletableFuture<>();
    driver.onLoop(() -> {
      driver.addresses.retire(subject);
      driver.node.whenDurable(() -> stored.complete(true));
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
      String obstacle = MemberDriver.noLeader(group);
      while (!(deadline.await(group.query(Consistency.LINEARIZABLE, _ -> true), obstacle)
          instanceof Outcome.Done<Boolean>)) {
        deadline.pause(obstacle);
      }
    }
  }

  private void requireUsable(HostPort address) {
    knownAddresses()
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

  private Map<NodeId, List<HostPort>> knownAddresses() {
    return driver.loop.call(driver.addresses::known);
  }

  private boolean isMember(NodeId node) {
    return groups.stream().anyMatch(group -> status(group).configuration().isMember(node));
  }

  /// Read between two runs of the node, so it is not older than the answer to a query.
  private Engine.Status status(Group<?, ?> group) {
    return driver.loop.call(() -> group.status().engine());
  }

  private void requireNotRemovedMeanwhile(Group<?, ?> group) {
    if (isRetired() || !status(group).configuration().isMember(subject)) {
      throw removed();
    }
  }

  private boolean isRetired() {
    return List.of().equals(knownAddresses().get(subject));
  }

  private void await(Group<?, ?> group, MemberDriver.Goal goal)
      throws InterruptedException, TimeoutException {
    MemberDriver members =
        new MemberDriver(
            group,
            (leader, change) ->
                driver.executeUnlessStopped(() -> driver.addresses.send(leader, change)));
    while (!driver.loop.call(() -> members.hasReached(goal))) {
      if (isForced) {
        driver.onLoop(() -> driver.node.forceRemoval(subject, OptionalLong.of(group.number())));
      }
      driver.onLoop(() -> members.advance(goal));
      deadline.pause(driver.loop.call(members::obstacle));
    }
  }

  private Configuration withoutSubject(Configuration current) {
    return MemberSteps.without(current, subject)
        .orElseThrow(
            () -> new IllegalArgumentException("a configuration needs at least one voter"));
  }
}

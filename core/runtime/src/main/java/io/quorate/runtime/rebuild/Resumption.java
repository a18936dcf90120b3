package io.quorate.runtime.rebuild;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.Inventory;
import io.quorate.runtime.codec.LogEnd;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Decides whether an older copy takes part again with the log that it has.
///
/// A rebuild needs a majority without the copies. If there is none, the most complete copies resume
/// one after the other, until there is *exactly* a majority. So the next election needs the vote of
/// each of these members, and the leader of each group gets the most complete of their logs. The
/// remaining copies are rebuilt from that leader as usual.
///
/// The order of the copies depends only on their disks, which do not change while they wait. A copy
/// resumes only after all that precede it, and counts them. So outdated answers cannot make more
/// than a majority.
final class Resumption {
  sealed interface Verdict {}

  record Resume() implements Verdict {}

  /// There is a majority without this node, or it is the turn of another copy.
  record Wait() implements Verdict {}

  /// Continuing could discard acknowledged entries, so an operator has to choose.
  record Unsafe(String reason) implements Verdict {}

  private static final Comparator<Inventory> MOST_COMPLETE_FIRST =
      Comparator.<Inventory>comparingLong(
              disk -> disk.logs().values().stream().mapToLong(end -> end.epoch().number()).sum())
          .thenComparingLong(
              disk -> disk.logs().values().stream().mapToLong(LogEnd::lastIndex).sum())
          .reversed();

  private final SortedMap<NodeId, Inventory> disks;
  private final Set<Long> dropped = new TreeSet<>();

  private Resumption(SortedMap<NodeId, Inventory> disks) {
    this.disks = disks;
    disks.values().forEach(disk -> dropped.addAll(disk.dropped()));
  }

  /// @param disks of this node and of the peers that have answered
  /// @return empty if the answer of a member is missing
  static Optional<Verdict> decide(NodeId self, SortedMap<NodeId, Inventory> disks) {
    List<Configuration> named =
        disks.values().stream()
            .flatMap(disk -> disk.logs().values().stream())
            .map(LogEnd::members)
            .filter(members -> !members.equals(Configuration.UNKNOWN))
            .distinct()
            .toList();
    if (named.isEmpty()
        || !named.stream().allMatch(each -> disks.keySet().containsAll(each.members()))) {
      return Optional.empty();
    }
    return Optional.of(new Resumption(disks).verdict(self, named));
  }

  private Verdict verdict(NodeId self, List<Configuration> named) {
    Set<NodeId> majority = new TreeSet<>(disks.keySet());
    majority.removeIf(node -> disk(node).isCopy());
    if (named.stream().allMatch(each -> each.isQuorum(majority::contains))) {
      return new Wait();
    }
    Configuration members = named.getFirst();
    if (named.size() > 1 || members.isJoint()) {
      return new Unsafe("the logs name different members: " + named);
    }
    majority.retainAll(members.voters());
    List<NodeId> copies =
        members.voters().stream()
            .filter(node -> disk(node).isCopy())
            .sorted(Comparator.comparing(this::disk, MOST_COMPLETE_FIRST))
            .limit(members.majority() - majority.size())
            .toList();
    majority.addAll(copies);
    Optional<String> objection = fork().or(() -> entriesOutside(majority));
    if (objection.isPresent()) {
      return new Unsafe(objection.get());
    }
    return copies.getFirst().equals(self) ? new Resume() : new Wait();
  }

  /// Copies that do not recognize each other can elect a leader, and use terms and indexes a second
  /// time. Then the ends of logs say nothing about their content. That takes a run which the member
  /// with the later state has never admitted.
  private Optional<String> fork() {
    List<NodeId> witnesses = disks.keySet().stream().filter(node -> !disk(node).isCopy()).toList();
    for (NodeId witness : witnesses) {
      for (NodeId node : disks.keySet()) {
        if (!node.equals(witness) && !disk(witness).knownRuns().contains(disk(node).run())) {
          return Optional.of(
              "node %s has run without node %s, so each may have writes that the other lacks"
                  .formatted(node, witness));
        }
      }
    }
    return witnesses.isEmpty() ? Optional.of("all disks are older copies") : Optional.empty();
  }

  private Optional<String> entriesOutside(Set<NodeId> majority) {
    for (NodeId node : disks.keySet()) {
      for (Map.Entry<Long, LogEnd> log : disk(node).logs().entrySet()) {
        long group = log.getKey();
        boolean isCovered =
            majority.stream()
                .flatMap(voter -> Stream.ofNullable(disk(voter).logs().get(group)))
                .anyMatch(end -> end.covers(log.getValue()));
        if (!isCovered && !majority.contains(node) && !dropped.contains(group)) {
          return Optional.of(
              "node %s has entries of group %d that the nodes %s lack"
                  .formatted(node, group, majority));
        }
      }
    }
    return Optional.empty();
  }

  private Inventory disk(NodeId node) {
    return Objects.requireNonNull(disks.get(node));
  }
}

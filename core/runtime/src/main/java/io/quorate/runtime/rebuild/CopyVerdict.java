package io.quorate.runtime.rebuild;

import io.quorate.protocol.ForgottenLog;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.Inventory;
import io.quorate.runtime.recovery.Disks;
import io.quorate.runtime.recovery.Disks.Disk;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// What becomes of a disk that is marked as an older copy.
///
/// | every group has a quorum without copies | no write would be lost | verdict |
/// | --- | --- | --- |
/// | yes | yes | [Rebuild] |
/// | yes | no, or unknown | [Surplus] |
/// | no | yes | [Resume] |
/// | no | no, or unknown | [Conflict] |
public sealed interface CopyVerdict {
  /// Members of some group have not sent their inventories.
  record Undecided(SortedSet<NodeId> missing) implements CopyVerdict {}

  /// The members that run have all writes of the copy, so it may be overwritten.
  record Rebuild() implements CopyVerdict {}

  /// The copy takes part again with its logs ([Resumption]).
  ///
  /// @param forgotten by group
  /// @param released the groups that go on without its log
  record Resume(SortedMap<Long, ForgottenLog> forgotten, SortedSet<Long> released)
      implements CopyVerdict {}

  /// The cluster works, but may lack writes of the copy. The copy is kept until an operator acts.
  ///
  /// @param findings by group
  record Surplus(SortedMap<Long, String> findings) implements CopyVerdict {}

  /// The cluster needs the copies, and an operator has to choose between them.
  ///
  /// @param findings by group
  record Conflict(SortedMap<Long, String> findings) implements CopyVerdict {}

  /// @param inventories of this node and of the peers that have answered
  static CopyVerdict of(NodeId self, SortedMap<NodeId, Inventory> inventories) {
    List<Disk> all =
        inventories.entrySet().stream()
            .map(each -> new Disk(each.getKey(), each.getValue()))
            .toList();
    Disk own = all.stream().filter(disk -> disk.node().equals(self)).findAny().orElseThrow();
    Disks disks = new Disks(all);
    SortedSet<Long> numbers = new TreeSet<>();
    all.forEach(disk -> numbers.addAll(disk.inventory().groups().keySet()));
    all.stream()
        .filter(disk -> !disks.isOlderCopy(disk) || disk.node().equals(self))
        .forEach(disk -> numbers.removeAll(disk.inventory().dropped()));
    List<Resumption> groups =
        numbers.stream().map(each -> new Resumption(each, all, disks)).toList();

    SortedSet<NodeId> missing = new TreeSet<>();
    groups.forEach(group -> missing.addAll(group.members().members()));
    boolean knowsMembers = !missing.isEmpty();
    missing.removeAll(inventories.keySet());
    if (!knowsMembers || !missing.isEmpty()) {
      return new Undecided(Collections.unmodifiableSortedSet(missing));
    }
    return groups.stream().anyMatch(Resumption::isNeeded)
        ? withCopies(own, groups)
        : withoutCopies(own, numbers, all, disks);
  }

  /// All copies resume or none, because one that waits could not be rebuilt.
  private static CopyVerdict withCopies(Disk own, List<Resumption> groups) {
    SortedMap<Long, String> findings = new TreeMap<>();
    SortedMap<Long, ForgottenLog> forgotten = new TreeMap<>();
    SortedSet<Long> released = new TreeSet<>();
    for (Resumption group : groups) {
      if (group.releases(own)) {
        released.add(group.group());
      }
      group.objection().ifPresent(reason -> findings.put(group.group(), reason));
      forgotten.put(group.group(), group.forgottenBy(own));
    }
    return findings.isEmpty() ? new Resume(forgotten, released) : new Conflict(findings);
  }

  private static CopyVerdict withoutCopies(
      Disk own, SortedSet<Long> groups, List<Disk> all, Disks disks) {
    SortedMap<Long, String> findings = new TreeMap<>();
    List<Disk> running = all.stream().filter(disk -> !disk.inventory().isCopy()).toList();
    for (long group : groups) {
      if (running.stream().noneMatch(disk -> disks.compare(group, disk, own).firstIsComplete())) {
        Optional<Disk> holder =
            running.stream().filter(disk -> disk.copyOf(group).isPresent()).findFirst();
        findings.put(
            group,
            holder
                .map(disk ->
                    disks.compare(group, own, disk).describe("this node", "node " + disk.node()))
                .orElse("only this node has it"));
      }
    }
    return findings.isEmpty() ? new Rebuild() : new Surplus(findings);
  }
}

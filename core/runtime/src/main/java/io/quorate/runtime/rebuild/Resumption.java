package io.quorate.runtime.rebuild;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.ForgottenLog;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.GroupCopy;
import io.quorate.runtime.codec.GroupCopy.Position;
import io.quorate.runtime.recovery.Comparison;
import io.quorate.runtime.recovery.Disks;
import io.quorate.runtime.recovery.Disks.Disk;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// How one group can continue if older copies take part again with the logs that they have.
///
/// The group's *keepers* are a quorum of its own voters: those that run, and as many of the most
/// complete copies as are needed. They must have all writes that any disk has. The other copies
/// have forgotten votes and acknowledgements, so they return like released replicas
/// ([ForgottenLog]): in a new epoch, and without supporting a candidate that lacks what the keepers
/// have.
///
/// | engine | why no election loses a write |
/// | --- | --- |
/// | Raft | every copy, also a keeper, votes as if it had the best log of the keepers |
/// | Multi-Paxos | a quorum includes all keepers, whose values the leader merges, or a copy that promises only after these values are chosen |
final class Resumption {
  private final long group;
  private final List<Disk> all;
  private final Disks disks;

  /// The most advanced log that is of one history with the running members. It names the members.
  private final GroupCopy best;

  private final List<Disk> keepers = new ArrayList<>();

  /// @param all some have a copy of the group
  Resumption(long group, List<Disk> all, Disks disks) {
    this.group = group;
    this.all = all;
    this.disks = disks;
    List<Disk> compatible =
        all.stream()
            .filter(disk ->
                !disk.inventory().isCopy()
                    || all.stream()
                        .filter(other -> !other.inventory().isCopy())
                        .allMatch(other -> disks.areCompatible(group, disk, other)))
            .toList();
    this.best = mostAdvanced(compatible).flatMap(disk -> disk.copyOf(group)).orElseThrow();
    List<Disk> voters = all.stream().filter(disk -> members().isVoter(disk.node())).toList();
    voters.stream().filter(this::votesFreely).forEach(keepers::add);
    voters.stream()
        .filter(disk -> disk.inventory().isCopy())
        .sorted(byProgress().reversed())
        .takeWhile(_ -> !isQuorum(keepers))
        .forEachOrdered(keepers::add);
  }

  long group() {
    return group;
  }

  Configuration members() {
    return best.members();
  }

  /// Whether the group can decide nothing until copies take part again.
  boolean isNeeded() {
    return !members().equals(Configuration.UNKNOWN)
        && !isQuorum(all.stream().filter(this::votesFreely).toList());
  }

  /// Why the copies must not take part with their logs.
  Optional<String> objection() {
    for (Disk disk : all) {
      if (releases(disk)) {
        continue;
      }
      for (Disk keeper : keepers) {
        if (!disks.areCompatible(group, keeper, disk)) {
          return Optional.of(
              "the nodes %s and %s may have elected leaders without each other (%s)"
                  .formatted(keeper.node(), disk.node(), describe(keeper, disk)));
        }
      }
      if (!keepers.isEmpty() && !isKept(disk)) {
        Disk keeper = mostAdvanced(keepers).orElseThrow();
        return Optional.of(
            "node %s has entries that the next leader could lack (%s)"
                .formatted(disk.node(), describe(keeper, disk)));
      }
    }
    return isRaft() || !isNeeded() ? Optional.empty() : changedMembers();
  }

  /// Whether a copy gives up its log: a keeper has all its writes, and the copy is no member any
  /// more, or has held elections of its own in a group that does not need it.
  boolean releases(Disk copy) {
    if (!copy.inventory().isCopy() || copy.copyOf(group).isEmpty() || keepers.contains(copy)) {
      return false;
    }
    boolean hasForked =
        keepers.stream().anyMatch(keeper -> !disks.areCompatible(group, keeper, copy));
    return (hasForked ? !isNeeded() : !members().isMember(copy.node()))
        && keepers.stream()
            .anyMatch(keeper -> disks.compare(group, keeper, copy).firstIsComplete());
  }

  /// Members that run keep their own entries by the rules of the protocol.
  private boolean isKept(Disk disk) {
    boolean runs = !disk.inventory().isCopy() && keepers.contains(disk);
    List<Disk> sources = isRaft() ? mostAdvanced(keepers).stream().toList() : keepers;
    return runs || sources.stream().anyMatch(keeper -> contains(keeper, disk));
  }

  /// A leader must not replace committed entries, even if they are no writes.
  private boolean contains(Disk keeper, Disk disk) {
    Position committed = disk.copyOf(group).map(GroupCopy::committed).orElse(Position.START);
    return disks.compare(group, keeper, disk).firstIsComplete()
        && end(keeper).epoch() >= committed.epoch()
        && keeper.copyOf(group).map(GroupCopy::completeIndex).orElse(0L) >= committed.index();
  }

  /// An election needs all keepers only if they agree on the members.
  private Optional<String> changedMembers() {
    boolean isSettled =
        !members().isJoint()
            && keepers.stream()
                .flatMap(keeper -> keeper.copyOf(group).stream())
                .map(GroupCopy::members)
                .allMatch(each -> each.equals(members()) || each.equals(Configuration.UNKNOWN));
    return isSettled
        ? Optional.empty()
        : Optional.of("its members have changed between the copies");
  }

  /// What a copy has to remember when it takes part again.
  ForgottenLog forgottenBy(Disk copy) {
    long nextEpoch =
        1
            + all.stream()
                .flatMap(disk -> disk.copyOf(group).stream())
                .mapToLong(log -> Math.max(log.promisedEpoch(), log.end().position().epoch()))
                .max()
                .orElseThrow();
    if (isRaft()) {
      Position end = mostAdvanced(keepers).map(this::end).orElse(Position.START);
      return new ForgottenLog(nextEpoch, end.epoch(), end.index());
    }
    long lastSlot = keepers.stream().mapToLong(keeper -> end(keeper).index()).max().orElse(0);
    return new ForgottenLog(nextEpoch, 0, keepers.contains(copy) ? 0 : lastSlot);
  }

  private String describe(Disk first, Disk second) {
    Comparison comparison = disks.compare(group, first, second);
    return comparison.describe("node " + first.node(), "node " + second.node());
  }

  private boolean isRaft() {
    return best.engine() == EngineName.RAFT;
  }

  private boolean votesFreely(Disk disk) {
    return !disk.inventory().isCopy() && !disk.inventory().abstentions().contains(group);
  }

  private boolean isQuorum(List<Disk> some) {
    Set<NodeId> nodes = new TreeSet<>();
    some.forEach(disk -> nodes.add(disk.node()));
    return members().isQuorum(nodes::contains);
  }

  private Optional<Disk> mostAdvanced(List<Disk> some) {
    return some.stream().max(byProgress());
  }

  /// All copies find the same order, since their disks do not change while they wait.
  private Comparator<Disk> byProgress() {
    return Comparator.comparing(this::end)
        .thenComparing(disk -> disk.copyOf(group).map(GroupCopy::completeIndex).orElse(-1L))
        .thenComparing(Disk::node);
  }

  private Position end(Disk disk) {
    return disk.copyOf(group).map(copy -> copy.end().position()).orElse(Position.START);
  }
}

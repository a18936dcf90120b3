package io.quorate.runtime.codec;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.protocol.NodeId;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/// The runs of all members from which the data on one disk descend.
///
/// A rollback of one member splits the history of all. In this example, node 1 is rolled back while
/// node 3 is down, and continues with node 2:
///
/// | disk | remembers of node 1 |
/// | --- | --- |
/// | 3 | start 1 has reached batch 500 |
/// | 2 | start 1 has ended at batch 300, and start 2 has followed |
///
/// Node 2 was never rolled back, but it lacks what node 1 had acknowledged in 200 batches. So it
/// counts as an older copy, too.
public record Ancestry(SortedMap<NodeId, Runs> byMember) {
  /// How many ended runs of each member are passed on and compared.
  public static final int RUNS_MAX = 16;

  public Ancestry {
    byMember = Collections.unmodifiableSortedMap(new TreeMap<>(byMember));
  }

  /// The runs of one member.
  ///
  /// @param disk as in [Introduction.Seen]
  /// @param ended the last mark of each, as the member has found it at its next start; oldest first
  /// @param last the latest mark. Its run may have gone on
  public record Runs(int disk, List<Mark> ended, Mark last) {
    private static final Comparator<Mark> BY_PROGRESS =
        Comparator.comparingLong(Mark::start)
            .thenComparingLong(Mark::batches)
            .thenComparingLong(Mark::run);

    public Runs {
      ended = List.copyOf(ended.subList(Math.max(0, ended.size() - RUNS_MAX), ended.size()));
    }

    public Stream<Mark> marks() {
      return Stream.concat(ended.stream(), Stream.of(last));
    }

    /// Whether a run has ended here before a batch that the other side has seen.
    private boolean endsBefore(Runs other) {
      return ended.stream()
          .anyMatch(
              end -> other.marks().anyMatch(seen -> end.isOfRun(seen) && !end.includes(seen)));
    }

    /// Whether the member has used the number of a start twice.
    private boolean differsFrom(Runs other) {
      return marks()
          .anyMatch(own ->
              other.marks().anyMatch(seen -> own.start() == seen.start() && !own.isOfRun(seen)));
    }
  }

  /// @param marks the last ones, by node
  /// @param disks the incarnation of a node's disk, if it is known
  public static Ancestry of(
      NodeId self,
      Lineage lineage,
      Map<NodeId, Mark> marks,
      Function<NodeId, Optional<Long>> disks) {
    SortedMap<NodeId, Runs> byMember = new TreeMap<>();
    marks.forEach((member, last) -> {
      List<Mark> ended = member.equals(self) ? lineage.runs() : lineage.runsOf(member);
      disks
          .apply(member)
          .ifPresent(disk -> byMember.put(member, new Runs(Long.hashCode(disk), ended, last)));
    });
    return new Ancestry(byMember);
  }

  /// Whether the other disk remembers batches of some member that were rolled back before this one
  /// went on.
  public boolean endsBefore(Ancestry other) {
    return byMember.entrySet().stream()
        .anyMatch(own -> other.ofDisk(own).filter(own.getValue()::endsBefore).isPresent());
  }

  /// Whether the disk of `self`, which has this ancestry, counts as an older copy next to that of
  /// `peer`.
  ///
  /// If the two know different runs with the same number, either may be the original. If these are
  /// runs of one of the two, that one has been rolled back. Otherwise the side that has come less
  /// far yields, so that a member which returns cannot stop a cluster that serves.
  public boolean yieldsTo(NodeId self, NodeId peer, Ancestry other) {
    for (Map.Entry<NodeId, Runs> own : byMember.entrySet()) {
      Optional<Runs> differing = other.ofDisk(own).filter(own.getValue()::differsFrom);
      boolean isBehind =
          differing
              .filter(runs -> Runs.BY_PROGRESS.compare(own.getValue().last, runs.last) < 0)
              .isPresent();
      if (own.getKey().equals(self)
          ? differing.isPresent()
          : isBehind && !own.getKey().equals(peer)) {
        return true;
      }
    }
    return endsBefore(other);
  }

  /// Whether it knows of later starts of some member than the other disk does, but not how the run
  /// has ended that the other disk has seen last. A rollback may lie in between.
  public boolean hasGapAfter(Ancestry other) {
    return byMember.entrySet().stream()
        .anyMatch(own ->
            other
                .ofDisk(own)
                .map(theirs -> theirs.last.start())
                .filter(start -> start < own.getValue().last.start())
                .filter(start -> own.getValue().marks().noneMatch(mark -> mark.start() == start))
                .isPresent());
  }

  /// With the earlier runs of each member whose last run here the other disk knows, too. Disks of
  /// release 0.5 remember only their own.
  public Ancestry completedBy(Ancestry other) {
    SortedMap<NodeId, Runs> completed = new TreeMap<>(byMember);
    for (Map.Entry<NodeId, Runs> own : byMember.entrySet()) {
      Runs runs = own.getValue();
      other
          .ofDisk(own)
          .filter(theirs -> runs.ended.isEmpty() && theirs.marks().anyMatch(runs.last::isOfRun))
          .map(theirs ->
              theirs.ended.stream().filter(end -> end.start() < runs.last.start()).toList())
          .ifPresent(ended -> completed.put(own.getKey(), new Runs(runs.disk, ended, runs.last)));
    }
    return new Ancestry(completed);
  }

  private Optional<Runs> ofDisk(Map.Entry<NodeId, Runs> member) {
    return Optional.ofNullable(byMember.get(member.getKey()))
        .filter(runs -> runs.disk == member.getValue().disk);
  }

  void encode(Encoder out) {
    Sorted.encode(
        out,
        byMember,
        NodeId::value,
        runs -> {
          Mark.encode(out.u32(runs.disk), runs.ended);
          runs.last.encode(out);
        });
  }

  static Ancestry decode(Decoder<MalformedException> in) {
    return new Ancestry(
        Sorted.decode(in, NodeId::new, () -> new Runs(in.u32(), endedRuns(in), Mark.decode(in))));
  }

  private static List<Mark> endedRuns(Decoder<MalformedException> in) {
    List<Mark> ended = Mark.decodeList(in);
    if (ended.size() > RUNS_MAX) {
      throw in.malformed("too many runs");
    }
    return ended;
  }
}

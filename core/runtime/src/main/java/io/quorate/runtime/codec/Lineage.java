package io.quorate.runtime.codec;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Where the data of a node come from. Nodes compare this when they connect, so that those of
/// different origins never form one cluster.
///
/// @param founders of the group with the lowest number that this node has founded
/// @param runs the last mark of each earlier run of the node, oldest first; only the latest runs
/// @param runsOfPeers the same of other members, for the [Ancestry]; empty before cluster version
///   0.6
public record Lineage(
    Generation generation,
    Optional<Founders> founders,
    List<Mark> runs,
    Standing standing,
    SortedMap<NodeId, List<Mark>> runsOfPeers) {
  /// That of a log without this record.
  public static final Lineage FIRST =
      new Lineage(Generation.FIRST, Optional.empty(), List.of(), Standing.GOOD);

  private static final int RUNS_MAX = 100;

  public Lineage {
    runs = List.copyOf(runs);
    runsOfPeers = Collections.unmodifiableSortedMap(new TreeMap<>(runsOfPeers));
  }

  /// Without runs of peers.
  public Lineage(
      Generation generation, Optional<Founders> founders, List<Mark> runs, Standing standing) {
    this(generation, founders, runs, standing, Collections.emptySortedMap());
  }

  /// Changes whenever an operator makes a survivor the only member.
  ///
  /// @param number counts these recoveries
  /// @param id random; it distinguishes recoveries of different survivors. Before the first one it
  ///   identifies the backups from which an embedded cluster was restored, or is 0
  public record Generation(long number, long id) {
    public static final Generation FIRST = new Generation(0, 0);

    void encode(Encoder out) {
      out.u64(number).u64(id);
    }

    static Generation decode(Decoder<MalformedException> in) {
      return new Generation(in.u64(), in.u64());
    }
  }

  /// The first members of a group.
  ///
  /// @param fingerprint of their ids
  /// @param sinceMillis the time of day at which this node has first hosted the group
  public record Founders(long group, int count, long fingerprint, long sinceMillis) {
    private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;

    public static Founders of(long group, Configuration members, long sinceMillis) {
      long fingerprint = 0;
      for (NodeId member : new TreeSet<>(members.members())) {
        fingerprint = Long.rotateLeft((fingerprint ^ member.value()) * MULTIPLIER, 29);
      }
      return new Founders(group, members.members().size(), fingerprint, sinceMillis);
    }

    static void encode(Encoder out, Optional<Founders> founders) {
      out.flag(founders.isPresent());
      founders.ifPresent(known ->
          out.u64(known.group).u32(known.count).u64(known.fingerprint).u64(known.sinceMillis));
    }

    static Optional<Founders> decode(Decoder<MalformedException> in) {
      return in.flag()
          ? Optional.of(new Founders(in.u64(), in.u32(), in.u64(), in.u64()))
          : Optional.empty();
    }
  }

  /// What peers have shown about this disk.
  public enum Standing {
    GOOD,
    /// It is an older copy, or has continued with one. It takes part in no group until it has been
    /// compared with the other disks.
    ROLLED_BACK,
    /// The cluster was recovered without it, in [Lineage#generation].
    SUPERSEDED
  }

  public Lineage with(Generation other) {
    return new Lineage(other, founders, runs, standing, runsOfPeers);
  }

  public Lineage with(Founders other) {
    return new Lineage(generation, Optional.of(other), runs, standing, runsOfPeers);
  }

  public Lineage with(Standing other) {
    return new Lineage(generation, founders, runs, other, runsOfPeers);
  }

  /// With one more run that has ended at this mark.
  public Lineage after(Mark last) {
    List<Mark> all = new ArrayList<>(runs);
    all.add(last);
    return new Lineage(
        generation,
        founders,
        all.subList(Math.max(0, all.size() - RUNS_MAX), all.size()),
        standing,
        runsOfPeers);
  }

  public List<Mark> runsOf(NodeId peer) {
    return runsOfPeers.getOrDefault(peer, List.of());
  }

  /// With more runs of a peer that have ended at these marks.
  public Lineage after(NodeId peer, List<Mark> ended) {
    TreeMap<Long, Mark> byStart = new TreeMap<>();
    Stream.concat(runsOf(peer).stream(), ended.stream())
        .forEach(run -> byStart.putIfAbsent(run.start(), run));
    while (byStart.size() > Ancestry.RUNS_MAX) {
      byStart.pollFirstEntry();
    }
    SortedMap<NodeId, List<Mark>> all = new TreeMap<>(runsOfPeers);
    if (!byStart.isEmpty()) {
      all.put(peer, List.copyOf(byStart.values()));
    }
    return new Lineage(generation, founders, runs, standing, all);
  }

  /// That of a survivor which becomes the only member. Its new peers know none of its runs, and a
  /// damaged log may use their numbers again.
  ///
  /// @param id random
  public Lineage recovered(long id) {
    return new Lineage(
        new Generation(generation.number + 1, id), founders, List.of(), Standing.GOOD);
  }

  void encode(Encoder out) {
    generation.encode(out);
    Founders.encode(out, founders);
    Mark.encode(out, runs);
    out.u8(
        switch (standing) {
          case GOOD -> 0;
          case ROLLED_BACK -> 1;
          case SUPERSEDED -> 2;
        });
    if (!runsOfPeers.isEmpty()) {
      Sorted.encode(out, runsOfPeers, NodeId::value, ended -> Mark.encode(out, ended));
    }
  }

  static Lineage decode(Decoder<MalformedException> in) {
    Generation generation = Generation.decode(in);
    Optional<Founders> founders = Founders.decode(in);
    List<Mark> runs = Mark.decodeList(in);
    Standing standing =
        switch (in.u8()) {
          case 0 -> Standing.GOOD;
          case 1 -> Standing.ROLLED_BACK;
          case 2 -> Standing.SUPERSEDED;
          default -> throw in.malformed("unknown standing of the disk");
        };
    if (in.atEnd()) {
      return new Lineage(generation, founders, runs, standing);
    }
    SortedMap<NodeId, List<Mark>> ofPeers =
        Sorted.decode(in, NodeId::new, () -> Mark.decodeList(in));
    if (ofPeers.isEmpty()) {
      throw in.malformed("an empty list of the runs of peers");
    }
    return new Lineage(generation, founders, runs, standing, ofPeers);
  }
}

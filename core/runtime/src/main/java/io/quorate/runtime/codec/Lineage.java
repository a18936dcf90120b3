package io.quorate.runtime.codec;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/// Where the data of a node come from. Nodes compare this when they connect, so that those of
/// different origins never form one cluster.
///
/// @param founders of the group with the lowest number that this node has founded
/// @param runs the last mark of each earlier run of the node, oldest first; only the latest runs
public record Lineage(
    Generation generation, Optional<Founders> founders, List<Mark> runs, Standing standing) {
  /// That of a log without this record.
  public static final Lineage FIRST =
      new Lineage(Generation.FIRST, Optional.empty(), List.of(), Standing.GOOD);

  private static final int RUNS_MAX = 100;

  public Lineage {
    runs = List.copyOf(runs);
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
    /// It is an older copy, so it has to be rebuilt.
    ROLLED_BACK,
    /// The cluster was recovered without it, in [Lineage#generation].
    SUPERSEDED
  }

  public Lineage with(Generation other) {
    return new Lineage(other, founders, runs, standing);
  }

  public Lineage with(Founders other) {
    return new Lineage(generation, Optional.of(other), runs, standing);
  }

  public Lineage with(Standing other) {
    return new Lineage(generation, founders, runs, other);
  }

  /// With one more run that has ended at this mark.
  public Lineage after(Mark last) {
    List<Mark> all = new ArrayList<>(runs);
    all.add(last);
    return new Lineage(
        generation,
        founders,
        all.subList(Math.max(0, all.size() - RUNS_MAX), all.size()),
        standing);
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
    out.u32(runs.size());
    runs.forEach(run -> run.encode(out));
    out.u8(
        switch (standing) {
          case GOOD -> 0;
          case ROLLED_BACK -> 1;
          case SUPERSEDED -> 2;
        });
  }

  static Lineage decode(Decoder<MalformedException> in) {
    Generation generation = Generation.decode(in);
    Optional<Founders> founders = Founders.decode(in);
    List<Mark> runs = new ArrayList<>();
    for (int left = in.count(Long.BYTES); left > 0; left--) {
      runs.add(Mark.decode(in));
    }
    Standing standing =
        switch (in.u8()) {
          case 0 -> Standing.GOOD;
          case 1 -> Standing.ROLLED_BACK;
          case 2 -> Standing.SUPERSEDED;
          default -> throw in.malformed("unknown standing of the disk");
        };
    return new Lineage(generation, founders, runs, standing);
  }
}

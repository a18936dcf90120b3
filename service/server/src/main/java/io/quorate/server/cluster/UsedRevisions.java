package io.quorate.server.cluster;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The revisions that keyspaces have used, by name. The next keyspace with a name continues above
/// them, without asking the former one, whose replicas may be lost or cut off. Immutable.
///
/// A name has a *ceiling*, which none of its revisions has reached. A replica that comes closer to
/// it reports its revision, and the ceiling moves to [#MARGIN] above that:
///
/// | event | floor | ceiling |
/// | --- | --- | --- |
/// | a new name is created | 0 | 1,000,000,000 |
/// | a replica reports revision 100,000,000 | 0 | 1,100,000,000 |
/// | the keyspace is dropped and created again | 1,100,000,000 | 2,100,000,000 |
///
/// So a ceiling is wrong only if a keyspace makes 900,000,000 revisions during which none of its
/// replicas reaches the leader of the cluster state.
///
/// @param byName lacks the keyspaces that exist and have the bounds of a new name
/// @param otherNames the ceiling of all other names: those that were forgotten to keep this state
///   small, and those that a recovery may have lost
public record UsedRevisions(ChunkedMap<String, Bounds> byName, long otherNames) {
  public static final UsedRevisions NONE = new UsedRevisions(new TreeMap<>(), 0);

  /// The distance between a known revision and its ceiling.
  public static final long MARGIN = 1_000_000_000;

  /// So many names of dropped keyspaces keep a ceiling of their own.
  static final int DROPPED_NAMES_MAX = 1000;

  private static final long REPORT_INTERVAL = MARGIN / 10;

  /// No sum of recoveries passes this, which leaves room for the revisions that follow.
  private static final long LIMIT = 3L << 61;

  private static final StateEncoding.Rows<Bounds> ROWS =
      new StateEncoding.Rows<>(
          (name, bounds, out) -> out.text(name).u64(bounds.floor).u64(bounds.ceiling));

  /// @param floor the lowest revision that the present keyspace gives to clients
  public record Bounds(long floor, long ceiling) {
    private static final Bounds OF_NEW_NAME = from(0);

    private static Bounds from(long floor) {
      return new Bounds(floor, sum(floor, MARGIN));
    }
  }

  public UsedRevisions(Map<String, Bounds> byName, long otherNames) {
    this(ChunkedMap.from(byName), otherNames);
  }

  /// A revision after a jump. It does not overflow.
  public static long sum(long revision, long added) {
    return Math.max(revision, revision + Math.min(added, LIMIT - revision));
  }

  private Bounds ofExisting(String name) {
    return byName.getOrDefault(name, Bounds.OF_NEW_NAME);
  }

  /// See [Bounds#floor].
  public long floorOf(String keyspace) {
    return ofExisting(keyspace).floor;
  }

  /// The highest revision that an existing keyspace is known to have reached, or to begin with.
  public long knownOf(String keyspace) {
    return ofExisting(keyspace).ceiling - MARGIN;
  }

  /// An existing keyspace is below this revision, unless a report is due.
  public long expectedMaxOf(String keyspace) {
    return sum(knownOf(keyspace), REPORT_INTERVAL);
  }

  /// Whether a replica of an existing keyspace has to report this revision.
  public boolean needsReport(String keyspace, long revision) {
    return sum(revision, MARGIN) - ofExisting(keyspace).ceiling >= REPORT_INTERVAL;
  }

  private UsedRevisions with(String name, Bounds bounds) {
    return new UsedRevisions(byName.with(name, bounds), otherNames);
  }

  /// A new keyspace has this name.
  public UsedRevisions created(String name) {
    Bounds former = byName.get(name);
    long floor = former == null ? otherNames : former.ceiling;
    return floor == 0 ? this : with(name, Bounds.from(floor));
  }

  /// An existing keyspace has reached a revision.
  public UsedRevisions reached(String keyspace, long revision) {
    Bounds bounds = ofExisting(keyspace);
    return with(
        keyspace, new Bounds(bounds.floor, Math.max(bounds.ceiling, sum(revision, MARGIN))));
  }

  /// A ceiling never falls, even if the floor does.
  public UsedRevisions withFloor(String keyspace, long floor) {
    return with(keyspace, new Bounds(floor, ofExisting(keyspace).ceiling)).reached(keyspace, floor);
  }

  /// @param existing the names of all keyspaces after the drop
  UsedRevisions dropped(String name, Set<String> existing) {
    return with(name, new Bounds(0, ofExisting(name).ceiling)).bounded(existing);
  }

  /// Forgets the lowest ceilings, so that new names begin as low as possible.
  private UsedRevisions bounded(Set<String> existing) {
    if (byName.size() <= DROPPED_NAMES_MAX) {
      return this;
    }
    List<String> forgotten =
        byName.keySet().stream()
            .filter(name -> !existing.contains(name))
            .sorted(Comparator.comparingLong((String name) -> ofExisting(name).ceiling).reversed())
            .skip(DROPPED_NAMES_MAX)
            .toList();
    ChunkedMap<String, Bounds> kept = byName;
    for (String name : forgotten) {
      kept = kept.without(name);
    }
    return new UsedRevisions(
        kept,
        forgotten.stream()
            .mapToLong(name -> ofExisting(name).ceiling)
            .reduce(otherNames, Math::max));
  }

  /// Every name may have used so many revisions more than this state knows.
  ///
  /// @param existing the names of all keyspaces
  public UsedRevisions afterLoss(long lost, Set<String> existing) {
    if (lost == 0) {
      return this;
    }
    SortedMap<String, Bounds> next = new TreeMap<>(listing(existing).byName);
    next.replaceAll((_, bounds) -> new Bounds(bounds.floor, sum(bounds.ceiling, lost)));
    return new UsedRevisions(next, sum(otherNames, lost));
  }

  /// These keyspaces continue at their ceilings.
  UsedRevisions withFloorsAtCeilings(Set<String> existing) {
    SortedMap<String, Bounds> next = new TreeMap<>(byName);
    existing.forEach(name -> next.put(name, Bounds.from(ofExisting(name).ceiling)));
    return new UsedRevisions(next, otherNames);
  }

  private UsedRevisions listing(Set<String> existing) {
    SortedMap<String, Bounds> next = new TreeMap<>(byName);
    existing.forEach(name -> next.putIfAbsent(name, Bounds.OF_NEW_NAME));
    return new UsedRevisions(next, otherNames);
  }

  /// For a backup, which may leave out keyspaces: all names have their ceilings, and no floor.
  ///
  /// @param existing the names of all keyspaces
  public UsedRevisions toSave(Set<String> existing) {
    SortedMap<String, Bounds> next = new TreeMap<>(listing(existing).byName);
    next.replaceAll((_, bounds) -> new Bounds(0, bounds.ceiling));
    return new UsedRevisions(next, otherNames);
  }

  public void writeTo(Encoder out) {
    StateEncoding encoding = new StateEncoding();
    addTo(encoding);
    encoding.writeTo(out);
  }

  void addTo(StateEncoding encoding) {
    encoding.add(out -> out.u64(otherNames).u32(byName.size()));
    encoding.add(byName, ROWS);
  }

  public static UsedRevisions read(Decoder<IOException> in) throws IOException {
    long otherNames = in.u64();
    SortedMap<String, Bounds> byName = new TreeMap<>();
    for (int count = in.u32(); count > 0; count--) {
      byName.put(in.text(), new Bounds(in.u64(), in.u64()));
    }
    return new UsedRevisions(byName, otherNames);
  }
}

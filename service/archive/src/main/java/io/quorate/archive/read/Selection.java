package io.quorate.archive.read;

import io.quorate.archive.format.Base;
import io.quorate.archive.format.Chain;
import io.quorate.archive.format.Entry;
import io.quorate.archive.format.Point;
import io.quorate.archive.format.Stamp;
import io.quorate.archive.format.Timeline;
import io.quorate.kv.RangeSize;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// What a restore takes from an archive.
///
/// @param point has the users and settings
/// @param keyspaces one, or those of a cluster with `default` first unless it is lost
/// @param warnings how it differs from a whole point
/// @param reached the highest revision that any timeline has for each name
public record Selection(
    Timeline timeline,
    Point point,
    List<State> keyspaces,
    List<String> warnings,
    SortedMap<String, Long> reached) {

  static final String NOT_WHOLE =
      "transactions over keyspaces may be in some of their keyspaces only";

  /// A keyspace at a revision that its chain has.
  ///
  /// @param stamp of the point that has the entry
  public record State(Entry entry, Stamp stamp, long revision) {
    /// The keyspace as a point has it.
    static State at(Point point, Entry entry) {
      return new State(entry, point.stamp(), entry.chain().orElseThrow().revision());
    }

    Chain chain() {
      return entry.chain().orElseThrow();
    }

    Base base() {
      return entry.base().orElseThrow();
    }

    /// The size that the cluster has given for this revision.
    Optional<RangeSize> size() {
      return entry.size().filter(_ -> !isBetweenPoints());
    }

    /// Whether it is earlier than its point.
    public boolean isBetweenPoints() {
      return revision < chain().revision();
    }
  }

  public Selection {
    keyspaces = List.copyOf(keyspaces);
    warnings = List.copyOf(warnings);
  }

  /// The warning for a keyspace that does not come from the chosen point.
  static String substitution(Entry wanted, Optional<State> taken) {
    return taken
        .map(state ->
            "keyspace %s is from %s%s"
                .formatted(
                    wanted.name(),
                    state.stamp.time(),
                    state.entry.group() == wanted.group()
                        ? ""
                        : ", before it was replaced or dropped"))
        .orElse("keyspace %s is missing".formatted(wanted.name()));
  }
}

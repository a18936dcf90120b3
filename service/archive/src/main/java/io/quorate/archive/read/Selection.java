package io.quorate.archive.read;

import io.quorate.archive.format.Base;
import io.quorate.archive.format.Chain;
import io.quorate.archive.format.Entry;
import io.quorate.archive.format.Point;
import io.quorate.archive.format.Stamp;
import io.quorate.archive.format.Timeline;
import java.util.List;

/// What a restore takes from an archive.
///
/// @param point has the users and settings
/// @param keyspaces one, or those of a cluster with `default` first
/// @param warnings how it differs from a whole point
public record Selection(
    Timeline timeline, Point point, List<State> keyspaces, List<String> warnings) {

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

    /// Whether it is earlier than its point.
    public boolean isBetweenPoints() {
      return revision < chain().revision();
    }
  }

  public Selection {
    keyspaces = List.copyOf(keyspaces);
    warnings = List.copyOf(warnings);
  }
}

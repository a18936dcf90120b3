package io.quorate.server.service.backup;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.UsedRevisions;
import java.io.IOException;
import java.util.Map;
import java.util.Set;

/// The [UsedRevisions] in the backup of a cluster. They are not part of the [SavedSettings], so
/// that release 0.5 can restore the file.
public final class SavedRevisions {
  private static final int VERSION = 1;

  private SavedRevisions() {}

  /// Empty for a cluster that does not track revisions.
  static Bytes encode(ClusterState state) {
    if (!state.tracksRevisions()) {
      return Bytes.EMPTY;
    }
    Encoder out = new Encoder().u8(VERSION);
    state.usedRevisions().toSave(state.keyspaceNames()).writeTo(out);
    return out.toBytes();
  }

  /// The state with which a restored cluster begins.
  ///
  /// @param revisions the highest ones that the files know, by name; also of later keyspaces
  /// @param separate the keyspaces from files of their own, which may be older than the backup of
  ///   the cluster
  /// @param added see [io.quorate.server.recovery.restore.Restore]
  public static UsedRevisions restore(
      Bytes encoded, Map<String, Long> revisions, Set<String> separate, long added)
      throws IOException {
    if (encoded.isEmpty()) {
      return UsedRevisions.NONE;
    }
    Decoder<IOException> in = Decoder.of(encoded, IOException::new);
    if (in.u8() != VERSION) {
      throw new IOException(
          "the backup has revisions in the format of a later release; restore it with that release");
    }
    UsedRevisions used = UsedRevisions.read(in).afterLoss(added, Set.of());
    for (Map.Entry<String, Long> each : revisions.entrySet()) {
      if (added > 0 && separate.contains(each.getKey())) {
        used = used.created(each.getKey());
      }
      // A ceiling of its own must not be below the one that the name has shared with others.
      long shared =
          used.byName().containsKey(each.getKey()) ? 0 : used.otherNames() - UsedRevisions.MARGIN;
      used = used.reached(each.getKey(), Math.max(shared, each.getValue() + added));
    }
    return used;
  }
}

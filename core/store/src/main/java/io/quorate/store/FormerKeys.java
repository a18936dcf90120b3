package io.quorate.store;

import io.quorate.bytes.Decoder;
import io.quorate.kv.mvcc.KeyTree;
import io.quorate.store.Segment.Place;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The keys as format 1 of a [SavedLog] has them: a copy, and the changes of the log after it. They
/// are read into memory, and the next snapshot writes them to [KeyFiles].
///
/// ```
/// keys = 2 + number of files of the [KeyLog], revision, offset and length of the list of pages;
///        0 if there is no copy of the keys; 1 instead of the first number if there is no [KeyLog]
/// ```
///
/// The files are the copy before the last one, if there is one, those of the [KeyLog], and the last
/// copy.
///
/// @param before replaces the last copy if that is damaged: the log has the deletions since then
record FormerKeys(Optional<KeyCopy> last, Optional<StateFile.Part> before, KeyLog keyLog) {
  private static final Logger LOG = LoggerFactory.getLogger(FormerKeys.class);

  /// While the keys are restored, less growth is not worth a pass over them.
  private static final long GROWTH_MIN = 1 << 20;

  /// @param parts those that are not of segments
  static FormerKeys decode(Decoder<IOException> in, List<StateFile.Part> parts) throws IOException {
    int keys = Math.toIntExact(in.varint());
    if (keys == 0) {
      return new FormerKeys(
          Optional.empty(), Optional.empty(), new KeyLog(parts, !parts.isEmpty()));
    }
    int last = parts.size() - 1;
    int ofKeyLog = Math.max(0, keys - 2);
    long revision = in.varint();
    Place index = new Place(in.varint(), Math.toIntExact(in.varint()));
    return new FormerKeys(
        Optional.of(new KeyCopy(parts.get(last), revision, index)),
        last > ofKeyLog ? Optional.of(parts.getFirst()) : Optional.empty(),
        new KeyLog(parts.subList(last - ofKeyLog, last), keys > 1));
  }

  /// The keys, and the revision of the last change.
  record Restored(KeyTree keys, long revision) {}

  /// The changes may be many times what the keys ever took at once. So obsolete versions are
  /// dropped on the way, whenever the keys have grown by an eighth.
  Restored read(LogView log, long compactRevision) throws IOException {
    Restored copy = readCopy();
    KeyTree keys = copy.keys;
    List<Segment> segments = log.segments();
    long[] revision = {copy.revision};
    long[] kept = {keys.memory()};
    int first = segments.isEmpty() ? 0 : log.segment(copy.revision + 1, 0);
    for (int i = first; i < segments.size(); i++) {
      ChangeId end = i + 1 == segments.size() ? ChangeId.LAST : segments.get(i + 1).first(0);
      segments
          .get(i)
          .visitKeys(
              copy.revision + 1,
              keyLog,
              end,
              change -> {
                if (compactRevision > 0
                    && keys.memory() - kept[0] > Math.max(GROWTH_MIN, kept[0] / 8)) {
                  // The last revision may have more changes.
                  keys.compactAll(Math.min(compactRevision, revision[0] - 1));
                  kept[0] = keys.memory();
                }
                revision[0] = keys.restore(change.kv(), change.sub()).revision();
              });
    }
    return new Restored(keys, revision[0]);
  }

  private Restored readCopy() throws IOException {
    if (last.isEmpty()) {
      return new Restored(new KeyTree(), 0);
    }
    try {
      return new Restored(last.get().read(), last.get().revision());
    } catch (IOException e) {
      KeyCopy older = before.flatMap(KeyCopy::in).orElseThrow(() -> e);
      Restored restored = new Restored(older.read(), older.revision());
      LOG.warn("{}. The keys were restored from an older copy and the log", e.getMessage());
      return restored;
    }
  }
}

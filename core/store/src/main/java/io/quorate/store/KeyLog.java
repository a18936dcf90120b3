package io.quorate.store;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.kv.KeyValue;
import io.quorate.kv.mvcc.ChangeLog.LoggedChange;
import io.quorate.store.Segment.Place;
import io.quorate.wal.snapshot.DamagedSnapshotException;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The changes of the log once more, without the values, in files of their own. [FormerKeys] need
/// the keys of the changes after their copy, and find them here if a page is damaged.
///
/// There is one page for each in the log. It has the form of [Page], with the length of the value
/// in place of each value.
final class KeyLog {
  /// A page that is not damaged.
  ///
  /// @param follows whether nothing between this page and the one before it is lost
  private record IntactPage(ChangeId first, StateFile file, Place place, boolean follows) {}

  private final List<StateFile.Part> parts;
  private final boolean isComplete;

  /// All pages, in order. Empty until they are needed.
  private final List<IntactPage> pages = new ArrayList<>();

  /// Whether nothing is lost between the last page that was found and the present place.
  private boolean follows = true;

  /// @param isComplete whether it has all changes that a copy of the keys lacks
  KeyLog(List<StateFile.Part> parts, boolean isComplete) {
    this.parts = parts;
    this.isComplete = isComplete;
  }

  /// Returns the changes from `from` on that are before `to`, with values of the same length as the
  /// original ones.
  ///
  /// @return nothing if some may be missing here
  /// @throws IOException if some are damaged, too
  Optional<List<LoggedChange>> between(ChangeId from, ChangeId to) throws IOException {
    if (!isComplete) {
      return Optional.empty();
    }
    if (pages.isEmpty()) {
      findPages();
    }
    List<LoggedChange> found = new ArrayList<>();
    for (int i = lastNotAfter(from); i < pages.size(); i++) {
      IntactPage page = pages.get(i);
      requireAll(page.follows || page.first.compareTo(from) <= 0, page.file);
      for (LoggedChange change : new Page(page.place.readFrom(page.file)).changes()) {
        if (id(change).compareTo(to) >= 0) {
          return Optional.of(found);
        }
        if (id(change).compareTo(from) >= 0) {
          found.add(withLength(change));
        }
      }
    }
    if (!parts.isEmpty()) {
      requireAll(follows, parts.getLast().file());
    }
    return Optional.of(found);
  }

  private static void requireAll(boolean isAllThere, StateFile file) throws IOException {
    if (!isAllThere) {
      throw new DamagedSnapshotException(
          file.toString(), 0, "it lacks keys that are damaged in another file, too");
    }
  }

  /// Returns the last page that does not begin after a change, or the first one.
  private int lastNotAfter(ChangeId change) {
    int low = 0;
    int high = pages.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (pages.get(middle).first.compareTo(change) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return Math.max(0, low - 1);
  }

  private void findPages() throws IOException {
    for (StateFile.Part part : parts) {
      long[] end = {0};
      long endOfIntact =
          part.salvage((offset, block, endOfLast) -> {
            follows &= offset == endOfLast;
            if (offset >= end[0]) { // otherwise it belongs to a long page
              Optional<Page> begun = Page.beginningWith(block, offset, part);
              begun.ifPresent(found -> {
                int length = found.content().length();
                end[0] = StateFile.end(offset, length);
                pages.add(
                    new IntactPage(
                        id(found.cursor().next()),
                        part.file(),
                        new Place(offset, length),
                        follows));
              });
              follows = begun.isPresent();
            }
          });
      follows &= endOfIntact == part.length();
    }
  }

  private static ChangeId id(LoggedChange change) {
    return new ChangeId(change.kv().modRevision(), change.sub());
  }

  /// A change as it was written here, with a value of the same length as the original one.
  private static LoggedChange withLength(LoggedChange written) throws IOException {
    KeyValue kv = written.kv();
    long length = kv.isDeletion() ? 0 : Decoder.of(kv.value(), IOException::new).varint();
    return withValue(written, Bytes.wrap(new byte[Math.toIntExact(length)]));
  }

  private static LoggedChange withValue(LoggedChange change, Bytes value) {
    KeyValue kv = change.kv();
    KeyValue other =
        kv.isDeletion()
            ? kv
            : new KeyValue(
                kv.key(), value, kv.createRevision(), kv.modRevision(), kv.version(), kv.lease());
    return new LoggedChange(other, change.sub(), change.replacedRevision(), change.replacedSub());
  }
}

package io.quorate.store;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.kv.KeyValue;
import io.quorate.kv.mvcc.ChangeLog.LoggedChange;
import io.quorate.runtime.StateFiles;
import io.quorate.store.Segment.Place;
import io.quorate.wal.snapshot.DamagedSnapshotException;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The changes of the log once more, without the values, in files of their own. A start needs the
/// keys of the changes after the last [copy of the keys][KeyFile]. If a page is damaged, or its
/// whole file is missing, it finds the keys here, and only the values have to be repaired.
///
/// There is one page for each in the log. It has the form of [Page], with the length of the value
/// in place of each value. The [PageWriter] writes both. A file is released when each copy of the
/// keys has what is in it.
///
/// Owned by the node's thread, except for [#append].
final class KeyLog {
  /// @param revision no later change is in the file
  private record Entry(StateFile.Part part, long revision) {}

  private final StateFiles files;

  /// In the order of their changes.
  private final List<Entry> entries = new ArrayList<>();

  /// The file that the next write continues.
  private Optional<StateFile> last = Optional.empty();

  private boolean isWriting;

  /// Whether it has all changes that a copy of the keys lacks. Not after a start with the files of
  /// an earlier release, until the keys were copied.
  private boolean isComplete = true;

  /// Whether the next write begins another file.
  private boolean isLastComplete;

  /// The end of the log when it was restored.
  private long lastRevision;

  /// Each copy of the keys has all changes up to this one.
  private long copiedRevision;

  KeyLog(StateFiles files) {
    this.files = files;
  }

  /// The files that a snapshot names.
  void restore(List<StateFile.Part> parts) {
    parts.forEach(part -> entries.add(new Entry(part, Long.MAX_VALUE)));
  }

  /// The snapshot is of an earlier release.
  void restoreNothing() {
    isComplete = false;
  }

  /// The log ends with this change.
  void restored(long revision) {
    lastRevision = revision;
    entries.replaceAll(entry -> new Entry(entry.part, revision));
  }

  boolean isComplete() {
    return isComplete;
  }

  List<StateFile.Part> parts() {
    return entries.stream().map(Entry::part).toList();
  }

  long bytes() {
    return entries.stream().mapToLong(entry -> entry.part.length()).sum();
  }

  // ---- writing

  /// A write begins. Returns the file to continue; nothing if it has to begin one.
  Optional<StateFile> begin() {
    isWriting = true;
    return last;
  }

  /// Appends the keys of some pages, and makes them durable.
  static StateFile.Part append(StateFile file, List<Page> pages) throws IOException {
    Encoder buffer = new Encoder();
    for (Page page : pages) {
      file.append(page.withoutValues(buffer));
    }
    return file.sync();
  }

  /// The write has ended.
  ///
  /// @param written the whole file; nothing if there was no room. What the write has left there is
  ///   not known then, so the next one begins another file
  /// @param revision no later change was written
  void ended(Optional<StateFile.Part> written, long revision) {
    isWriting = false;
    written.ifPresent(part -> {
      entries.removeIf(entry -> entry.part.file() == part.file());
      entries.add(new Entry(part, revision));
    });
    last = isLastComplete ? Optional.empty() : written.map(StateFile.Part::file);
    isLastComplete = false;
    releaseCopied();
  }

  /// The keys were copied.
  ///
  /// @param revision each copy has all changes up to this one
  void copied(long revision) {
    copiedRevision = revision;
    isComplete |= revision >= lastRevision;
    last = Optional.empty();
    isLastComplete = isWriting;
    releaseCopied();
  }

  /// The file that the next write would continue may be among them.
  private void releaseCopied() {
    if (!isWriting) {
      for (Entry entry : List.copyOf(entries)) {
        if (entry.revision <= copiedRevision) {
          files.release(entry.part.file());
          entries.remove(entry);
          last = last.filter(file -> file != entry.part.file());
        }
      }
    }
  }

  /// Releases all files.
  void release() {
    entries.forEach(entry -> files.release(entry.part.file()));
    entries.clear();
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

  // ---- reading

  Reader reader() {
    return new Reader(parts(), isComplete);
  }

  /// Finds the changes of damaged pages. Other damage hides only what is there.
  static final class Reader {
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

    private Reader(List<StateFile.Part> parts, boolean isComplete) {
      this.parts = parts;
      this.isComplete = isComplete;
    }

    /// Returns the changes from `from` on that are before `to`, with values of the same length as
    /// the original ones.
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
  }

  static ChangeId id(LoggedChange change) {
    return new ChangeId(change.kv().modRevision(), change.sub());
  }

  /// A change as it was written here, with a value of the same length as the original one.
  static LoggedChange withLength(LoggedChange written) throws IOException {
    KeyValue kv = written.kv();
    long length = kv.isDeletion() ? 0 : Decoder.of(kv.value(), IOException::new).varint();
    return withValue(written, Bytes.wrap(new byte[Math.toIntExact(length)]));
  }
}

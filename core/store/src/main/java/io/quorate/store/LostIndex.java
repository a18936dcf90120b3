package io.quorate.store;

import io.quorate.bytes.Bytes;
import io.quorate.kv.LostValueException;
import io.quorate.kv.UnavailableValueException;
import io.quorate.kv.mvcc.ChangeLog.LoggedChange;
import io.quorate.store.Segment.Place;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Finds the pages of a segment again if its index is damaged, or its file is missing or too short.
/// Damaged pages become pages that cannot be read. So readers find out that a change is lost.
///
/// All that is lost between two pages becomes one page, which follows the last change before it.
final class LostIndex {
  /// No page is so short.
  private static final int LENGTH_OF_LOST = 1;

  private record Entry(long revision, int sub, Place place) {}

  private final StateFile.Part part;

  /// The number of pages that the index had.
  private final int known;

  private final Optional<Segment> before;

  private final List<Entry> entries = new ArrayList<>();

  /// The number of entries for pages that are not damaged.
  private int intact;

  /// The last page before the present one, if it is intact.
  private @Nullable Page last;

  /// How much of the last page follows in further blocks.
  private int rest;

  /// Where damaged blocks begin that are not followed by an intact page yet; negative if there are
  /// none.
  private long gapAt = -1;

  private LostIndex(StateFile.Part part, int known, Optional<Segment> before) {
    this.part = part;
    this.known = known;
    this.before = before;
    this.last = before.map(LostIndex::lastPage).orElse(null);
  }

  /// @param pages the number of pages that the index had
  /// @param before the segment before this one
  static PageIndex restore(StateFile.Part part, int pages, Optional<Segment> before)
      throws IOException {
    LostIndex lost = new LostIndex(part, pages, before);
    long end = part.salvage(lost::found);
    if (lost.entries.size() < pages) {
      lost.addLost(lost.gapAt < 0 ? end : lost.gapAt);
    }
    return lost.index();
  }

  private static @Nullable Page lastPage(Segment segment) {
    try {
      return segment.page(segment.count() - 1);
    } catch (LostValueException | UnavailableValueException | UncheckedIOException _) {
      return null;
    }
  }

  private void found(long offset, Bytes block, long endOfLast) throws IOException {
    if (offset > endOfLast) {
      rest = 0;
      gapAt = gapAt < 0 ? endOfLast : gapAt;
    }
    if (rest > 0 || intact == known) {
      rest -= block.length();
      return;
    }
    boolean isLost = Page.isLost(block);
    Optional<Page> found = isLost ? Optional.empty() : Page.beginningWith(block, offset, part);
    if (found.isEmpty() && !isLost) {
      return;
    }
    if (gapAt >= 0) {
      addLost(gapAt);
      gapAt = -1;
    }
    intact++;
    if (isLost) {
      entries.add(new Entry(block.word(0), (int) block.word(Long.BYTES), new Place(offset, 0)));
      last = null;
      return;
    }
    Page page = found.get();
    LoggedChange first = page.cursor().next();
    int length = page.content().length();
    entries.add(new Entry(first.kv().modRevision(), first.sub(), new Place(offset, length)));
    rest = length - block.length();
    last = page;
  }

  /// The lost changes follow the last one that is known. If the last page of the segment before is
  /// lost, too, they follow the beginning of that page.
  private void addLost(long offset) {
    long revision = 0;
    int sub = 0;
    if (last != null) {
      Page.Cursor changes = last.cursor();
      while (changes.hasNext()) {
        LoggedChange change = changes.next();
        revision = change.kv().modRevision();
        sub = change.sub() + 1;
      }
    } else if (!entries.isEmpty() && entries.getLast().place.length() > 0) {
      return; // the page before is damaged, too
    } else if (!entries.isEmpty()) {
      revision = entries.getLast().revision;
      sub = entries.getLast().sub + 1;
    } else if (before.isPresent()) {
      revision = before.get().lastPageRevision();
      sub = before.get().lastPageSub() + 1;
    }
    entries.add(new Entry(revision, sub, new Place(offset, LENGTH_OF_LOST)));
    last = null;
  }

  /// A lost first page may be placed too early for the index of an earlier release, and then moves
  /// up. No other page moves: those releases have also written files that span more revisions.
  private long firstRevision() {
    Entry first = entries.getFirst();
    long admitted = entries.getLast().revision - PageIndex.REVISIONS_MAX;
    boolean moves =
        first.place.length() == LENGTH_OF_LOST
            && first.revision < admitted
            && admitted < entries.get(1).revision;
    return moves ? admitted : first.revision;
  }

  private PageIndex index() {
    long first = firstRevision();
    PageIndex index = new PageIndex(first, entries.size());
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      index.set(i, Math.max(first, entry.revision), entry.sub);
      index.place(i, entry.place);
    }
    return index;
  }
}

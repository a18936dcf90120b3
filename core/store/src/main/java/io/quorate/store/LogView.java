package io.quorate.store;

import io.quorate.bytes.InvariantViolation;
import io.quorate.kv.KeyValue;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.ChangeLog.LoggedChange;
import io.quorate.kv.mvcc.SortFile;
import io.quorate.runtime.StateFiles;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/// The log up to a moment.
///
/// @param segments all segments, in order
/// @param lastCount the number of pages of the last one
/// @param open what the page contains that was being written; null if there was none
/// @param cached the changes that were read from files
record LogView(
    List<Segment> segments,
    int lastCount,
    @Nullable Page open,
    ValueCache.Part cached,
    StateFiles files)
    implements ChangeLog.View {

  /// The number of pages of a segment.
  int count(int segment) {
    return segment == segments.size() - 1 ? lastCount : segments.get(segment).count();
  }

  /// Returns a change; null if the log does not have it.
  @Nullable LoggedChange find(long revision, int sub) {
    LoggedChange change = findInOpenPage(revision, sub);
    if (change == null) {
      change = cached.find(revision, sub);
    }
    if (change != null || segments.isEmpty()) {
      return change;
    }
    int at = segment(revision, sub);
    Segment found = segments.get(at);
    return found.change(found.find(revision, sub, count(at)), revision, sub, cached);
  }

  /// Returns a change if it is in the page that is not complete yet, which belongs to no segment.
  @Nullable LoggedChange findInOpenPage(long revision, int sub) {
    return open != null && revision >= open.firstRevision() ? open.find(revision, sub) : null;
  }

  /// Whether the page that is not complete yet begins with this change or an earlier one.
  private boolean isInOpenPage(long revision, int sub) {
    return open != null
        && (revision > open.firstRevision()
            || (revision == open.firstRevision() && sub >= open.firstSub()));
  }

  /// Whether the file that should have this change says that it is missing.
  boolean isRecordedAsMissing(ChangeId change) {
    int at = segment(change.revision(), change.sub());
    Segment segment = segments.get(at);
    int page = segment.find(change.revision(), change.sub(), count(at));
    return page < segment.writtenPages() && segment.index().isLost(page);
  }

  @Override
  public KeyValue read(long revision, int sub) {
    LoggedChange change = find(revision, sub);
    if (change == null) {
      throw new InvariantViolation("the log has no change %d.%d".formatted(revision, sub));
    }
    return change.kv();
  }

  /// Returns the last segment that does not begin after this change, or the first one.
  int segment(long revision, int sub) {
    int low = 0;
    int high = segments.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      Segment segment = segments.get(middle);
      long first = segment.firstRevision();
      if (first < revision || (first == revision && segment.firstSub() <= sub)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return Math.max(0, low - 1);
  }

  @Override
  public boolean isInMemory(long revision, int sub) {
    if (segments.isEmpty() || isInOpenPage(revision, sub) || cached.contains(revision, sub)) {
      return true;
    }
    int segment = segment(revision, sub);
    Segment found = segments.get(segment);
    return found.isInMemory(found.find(revision, sub, count(segment)));
  }

  @Override
  public Iterator<LoggedChange> from(long first) {
    return new Walk(first);
  }

  @Override
  public boolean isExpiredFrom(long first) {
    return !isInOpenPage(first, 0)
        && segments.stream().skip(segment(first, 0)).anyMatch(Segment::isReclaimed);
  }

  @Override
  public SortFile newSortFile() throws SortFile.UnusableException {
    return StoredSortFile.create(files);
  }

  /// Goes through the changes. It refers to one page at a time.
  private final class Walk implements Iterator<LoggedChange> {
    private final long first;
    private int segment;
    private int page;
    private boolean isOpenPageNext;
    private Page.@Nullable Cursor cursor;
    private @Nullable LoggedChange next;

    Walk(long first) {
      this.first = first;
      if (isInOpenPage(first, 0)) {
        segment = segments.size(); // the page before it may only be in a file
      } else if (!segments.isEmpty()) {
        segment = segment(first, 0);
        page = segments.get(segment).find(first, 0, count(segment));
      }
      isOpenPageNext = open != null;
      next = advance();
    }

    private @Nullable LoggedChange advance() {
      while (cursor == null || !cursor.hasNext()) {
        if (segment < segments.size() && page < count(segment)) {
          cursor = segments.get(segment).page(page++).cursor();
          cursor.skipTo(first);
        } else if (segment < segments.size()) {
          segment++;
          page = 0;
        } else if (isOpenPageNext && open != null) {
          isOpenPageNext = false;
          cursor = open.cursor();
          cursor.skipTo(first);
        } else {
          return null;
        }
      }
      return cursor.next();
    }

    @Override
    public boolean hasNext() {
      return next != null;
    }

    @Override
    public LoggedChange next() {
      LoggedChange found = next;
      if (found == null) {
        throw new NoSuchElementException();
      }
      next = advance();
      return found;
    }
  }
}

package io.quorate.store;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.store.Segment.Place;
import java.io.IOException;
import java.util.Arrays;

/// Where the pages of a segment begin: the first change of each, and its place in the file.
///
/// Readers use an index while pages are appended. They only look at those that existed when they
/// got their view.
final class PageIndex {
  /// The largest difference of revisions that releases before 0.7 can read from an index.
  static final long REVISIONS_MAX = Integer.MAX_VALUE;

  final long firstRevision;

  // The first change of each page.
  private final long[] revisions;
  private final int[] subs;

  // Offset and length in the file; 0 if the page is not there yet. The length of a lost page is 0.
  private final long[] places;

  PageIndex(long firstRevision, int capacity) {
    this(firstRevision, new long[capacity], new int[capacity], new long[capacity]);
  }

  private PageIndex(long firstRevision, long[] revisions, int[] subs, long[] places) {
    this.firstRevision = firstRevision;
    this.revisions = revisions;
    this.subs = subs;
    this.places = places;
  }

  int capacity() {
    return revisions.length;
  }

  PageIndex withCapacity(int capacity) {
    return new PageIndex(
        firstRevision,
        Arrays.copyOf(revisions, capacity),
        Arrays.copyOf(subs, capacity),
        Arrays.copyOf(places, capacity));
  }

  /// The pages from position `from` to `to`.
  PageIndex range(int from, int to) {
    long first = revision(from);
    PageIndex range = new PageIndex(first, to - from);
    for (int i = from; i < to; i++) {
      range.set(i - from, revision(i), sub(i));
      range.places[i - from] = places[i];
    }
    return range;
  }

  /// Whether all releases can find a page that begins at this revision.
  boolean admits(long revision) {
    return revision - firstRevision <= REVISIONS_MAX;
  }

  void set(int at, long revision, int sub) {
    revisions[at] = revision;
    subs[at] = sub;
  }

  long revision(int at) {
    return revisions[at];
  }

  int sub(int at) {
    return subs[at];
  }

  void place(int at, Place place) {
    places[at] = place.offset() << Integer.SIZE | place.length();
  }

  long offset(int at) {
    return places[at] >>> Integer.SIZE;
  }

  int length(int at) {
    return (int) places[at];
  }

  /// Whether no member has the changes that belong to this page, although the file is intact. To be
  /// called for pages that are in the file. Earlier releases take such a page for damaged.
  boolean isLost(int at) {
    return length(at) == 0;
  }

  /// Returns the page that has this change if the segment has it: the last of the first `count`
  /// pages that do not begin after it, or the first one.
  int find(long revision, int sub, int count) {
    int low = 0;
    int high = count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      long ahead = revision - revisions[middle];
      if (ahead > 0 || (ahead == 0 && subs[middle] <= sub)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return Math.max(0, low - 1);
  }

  /// Encodes the first `count` pages, all of which are in the file.
  Bytes encode(int count) {
    Encoder out = new Encoder();
    out.varint(firstRevision).varint(count);
    for (int i = 0; i < count; i++) {
      out.varint(revision(i) - firstRevision).varint(sub(i)).varint(offset(i)).varint(length(i));
    }
    return out.toBytes();
  }

  static PageIndex decode(Bytes encoded) throws IOException {
    Decoder<IOException> in = Decoder.of(encoded, IOException::new);
    long firstRevision = in.varint();
    int count = in.varintCount();
    PageIndex index = new PageIndex(firstRevision, count);
    for (int i = 0; i < count; i++) {
      index.set(i, firstRevision + in.varint(), Math.toIntExact(in.varint()));
      index.place(i, new Place(in.varint(), Math.toIntExact(in.varint())));
    }
    in.expectEnd();
    return index;
  }
}

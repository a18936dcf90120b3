package io.quorate.archive.format;

import io.quorate.archive.store.ArchiveException;
import io.quorate.archive.store.Cipher;
import io.quorate.archive.store.MissingKeyException;
import io.quorate.archive.store.MissingObjectException;
import io.quorate.archive.store.ObjectReader;
import io.quorate.archive.store.ObjectStore;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The objects of one timeline: points and bases. Each method throws an [ArchiveException] that
/// names the object if one is missing or damaged. Thread-safe.
public final class Timeline {
  /// A point begins with a block that has its time and the place of its [Point], and with zeros up
  /// to this length. So a search by time reads little.
  static final int ROOT_BYTES = 128;

  /// Names count down from this, so that a listing begins with the newest point.
  private static final long NUMBER_MAX = 999_999_999_999L;

  private static final Pattern POINT_NAME = Pattern.compile("\\d{12}");
  private static final int CHUNK_BYTES = 2 << 20;

  /// So often a block is in memory while it is opened.
  private static final int COPIES_OF_BLOCK = 5;

  /// A listing of so many names is expected to have a point, if there is one.
  private static final int FIRST_NAMES = 10;

  /// Receives the content of blocks.
  public interface BlockVisitor {
    void visit(Bytes content) throws IOException;
  }

  /// @param appendixBytes the length of the block before the head; 0 if that is no appendix
  private record Root(Instant time, Extent head, int appendixBytes) {}

  private final Archive archive;
  private final long id;
  private final ObjectReader points;

  Timeline(Archive archive, long id, ObjectReader points) {
    this.archive = archive;
    this.id = id;
    this.points = points;
  }

  public long id() {
    return id;
  }

  public Archive archive() {
    return archive;
  }

  public Timeline withCipher(Cipher cipher) {
    return new Timeline(new Archive(archive.store(), cipher), id, points);
  }

  /// The same timeline, whose points are read from elsewhere.
  public Timeline readingFrom(ObjectReader cache) {
    return new Timeline(archive, id, cache);
  }

  // ---- names

  public String nameOf(long point) {
    return "%s/%012d".formatted(folder("points"), NUMBER_MAX - point);
  }

  public String nameOf(Base.Name base) {
    return folder("bases") + "/" + base;
  }

  /// The number of the point with this name; empty for another object.
  public OptionalLong pointOf(String object) {
    String prefix = folder("points") + "/";
    return object.startsWith(prefix)
        ? OptionalLong.of(NUMBER_MAX - Long.parseLong(object.substring(prefix.length())))
        : OptionalLong.empty();
  }

  private String folder(String name) {
    return "%016x/%s".formatted(id, name);
  }

  /// The lengths of the newest points, by number.
  public NavigableMap<Long, Long> listPoints(int limit) throws IOException {
    NavigableMap<Long, Long> lengths = new TreeMap<>();
    for (ObjectStore.Listed object : archive.store().list(folder("points"), limit)) {
      if (POINT_NAME.matcher(object.name()).matches()) {
        lengths.put(NUMBER_MAX - Long.parseLong(object.name()), object.length());
      }
    }
    return lengths;
  }

  /// The lengths of the bases.
  public Map<Base.Name, Long> listBases() throws IOException {
    Map<Base.Name, Long> lengths = new LinkedHashMap<>();
    for (ObjectStore.Listed object : archive.store().list(folder("bases"), Integer.MAX_VALUE)) {
      Base.Name.parse(object.name()).ifPresent(name -> lengths.put(name, object.length()));
    }
    return lengths;
  }

  // ---- writing

  public NewObject newPoint(long number) throws IOException {
    return new NewObject(archive, nameOf(number), number);
  }

  public NewObject newBase(Base.Name name) throws IOException {
    return new NewObject(archive, nameOf(name), 0);
  }

  public void deleteUnfinished() throws IOException {
    archive.store().deleteUnfinished(folder("points"));
    archive.store().deleteUnfinished(folder("bases"));
  }

  // ---- reading

  public Optional<Point> newest() throws IOException {
    NavigableMap<Long, Long> listed = listPoints(FIRST_NAMES);
    if (listed.isEmpty()) {
      listed = listPoints(Integer.MAX_VALUE);
    }
    return listed.isEmpty() ? Optional.empty() : Optional.of(point(listed.lastKey()));
  }

  public Instant timeOf(long point) throws IOException {
    return root(point).time;
  }

  public Point point(long number) throws IOException {
    return point(root(number));
  }

  private Point point(Root root) throws IOException {
    String name = nameOf(root.head.point());
    long offset = root.head.offset() - root.appendixBytes;
    Bytes both = fetch(points, name, offset, root.appendixBytes + root.head.length());
    return Point.decode(
        open(name, root.head.offset(), both.slice(root.appendixBytes, root.head.length())),
        root.appendixBytes == 0
            ? Bytes.EMPTY
            : open(name, offset, both.slice(0, root.appendixBytes)));
  }

  /// The numbers of the points that exist from `first` to `last`.
  public NavigableSet<Long> pointsBetween(long first, long last) throws IOException {
    return listPoints(Integer.MAX_VALUE).navigableKeySet().subSet(first, true, last, true);
  }

  private Root root(long point) throws IOException {
    String name = nameOf(point);
    Bytes bytes = fetch(points, name, 0, ROOT_BYTES);
    int length = (int) Math.min(Blocks.length(bytes), ROOT_BYTES);
    Decoder<IOException> in = Decoder.of(open(name, 0, bytes.slice(0, length)), IOException::new);
    if (!bytes
        .slice(length, ROOT_BYTES - length)
        .equals(Bytes.wrap(new byte[ROOT_BYTES - length]))) {
      throw archive.failure(name, "was changed");
    }
    return new Root(
        Instant.ofEpochMilli(in.u64()), Extent.read(in), in.atEnd() ? 0 : (int) in.varint());
  }

  public Bytes read(Extent block) throws IOException {
    if (block.isNone()) {
      return Bytes.EMPTY;
    }
    String name = nameOf(block.point());
    return open(name, block.offset(), fetch(points, name, block.offset(), block.length()));
  }

  /// If their block is damaged, they follow from the point before it.
  public List<EndedSpan> endedSpans(Point point) throws IOException {
    try {
      return EndedSpan.decode(read(point.endedSpans()));
    } catch (ArchiveException damage) {
      try {
        return endedSpansSince(point(point.endedSpans().point() - 1), point);
      } catch (ArchiveException _) {
        throw damage;
      }
    }
  }

  private List<EndedSpan> endedSpansSince(Point before, Point point) throws IOException {
    Set<List<Long>> latest =
        point.latestSpans().map(Timeline::identity).collect(Collectors.toSet());
    return Stream.concat(
            endedSpans(before).stream(),
            before
                .latestSpans()
                .filter(span -> !latest.contains(identity(span)))
                .map(span -> new EndedSpan(span, before.number() + 1)))
        .filter(each -> each.end() > point.oldest().point())
        .toList();
  }

  private static List<Long> identity(Span span) {
    return List.of(span.group(), span.first().point());
  }

  /// Reads all blocks of a point.
  public Point check(long number, long length) throws IOException {
    Root root = root(number);
    Extent head = root.head;
    readBlocks(nameOf(number), ROOT_BYTES, head.offset(), _ -> {});
    Point point = point(root);
    if (length != head.offset() + head.length()) {
      throw archive.failure(nameOf(number), "has bytes after its end");
    }
    return point;
  }

  public void readBase(Base base, BlockVisitor visitor) throws IOException {
    readBlocks(nameOf(base.name()), 0, base.length(), visitor);
  }

  private void readBlocks(String name, long begin, long end, BlockVisitor visitor)
      throws IOException {
    Bytes buffered = Bytes.EMPTY;
    for (long offset = begin; offset < end; ) {
      long length =
          buffered.length() < Blocks.HEAD_BYTES ? Blocks.HEAD_BYTES : Blocks.length(buffered);
      if (length > Math.min(end - offset, Integer.MAX_VALUE)) {
        throw archive.failure(name, "was changed, or is another object under this name");
      }
      if (length > Runtime.getRuntime().maxMemory() / COPIES_OF_BLOCK) {
        throw archive.failure(
            name, "was changed, or needs a larger heap for a block of %,d bytes".formatted(length));
      }
      if (buffered.length() < length) {
        int wanted = (int) Math.min(end - offset, Math.max(length, CHUNK_BYTES));
        buffered = fetch(archive.store(), name, offset, wanted);
      } else {
        visitor.visit(open(name, offset, buffered.slice(0, (int) length)));
        buffered = buffered.slice((int) length, buffered.length() - (int) length);
        offset += length;
      }
    }
  }

  private Bytes fetch(ObjectReader reader, String name, long offset, int length)
      throws IOException {
    try {
      Bytes bytes = reader.read(name, offset, length);
      if (bytes.length() < length) {
        throw archive.failure(name, "is cut short, or is another object under this name");
      }
      return bytes;
    } catch (NoSuchFileException _) {
      throw new MissingObjectException(archive.store().location(), name);
    }
  }

  private Bytes open(String name, long offset, Bytes block) throws IOException {
    try {
      return Blocks.open(archive.cipher(), name, offset, block);
    } catch (MissingKeyException e) {
      throw e.in(archive.store().location(), name);
    } catch (ArchiveException e) {
      throw archive.failure(name, e.getMessage());
    }
  }
}

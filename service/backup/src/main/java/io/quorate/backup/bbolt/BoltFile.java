package io.quorate.backup.bbolt;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Reads a bbolt file that nobody writes to. Everything in it is checked before it is followed, so
/// a damaged file results in an [InvalidBoltFileException]. Used by one thread.
public final class BoltFile {
  /// etcd has ten, and a further keyspace five.
  private static final int MAX_BUCKETS = 100_000;

  private final SortedMap<String, Bucket> buckets = new TreeMap<>();

  private final long bytes;

  private BoltFile(long bytes) {
    this.bytes = bytes;
  }

  /// @param length the first bytes of the file, without what may follow the database
  public static BoltFile open(FileChannel file, long length) throws IOException {
    PageReader pages = PageReader.open(file, length);
    BoltFile opened = new BoltFile(pages.bytes());
    new TreeWalk(
            pages,
            element -> {
              if (!element.isBucket() || opened.buckets.size() == MAX_BUCKETS) {
                throw new InvalidBoltFileException("its list of buckets is damaged");
              }
              opened.buckets.put(element.key().toUtf8(), Bucket.of(pages, element));
            })
        .walk(pages.root());
    return opened;
  }

  public Optional<Bucket> bucket(String name) {
    return Optional.ofNullable(buckets.get(name));
  }

  /// The names of all buckets, sorted.
  public List<String> names() {
    return List.copyOf(buckets.keySet());
  }

  /// The size of the pages in use. The file may be longer.
  public long bytes() {
    return bytes;
  }
}

package io.quorate.backup.bbolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Writes a bbolt file from front to back. Several buckets can be written at the same time. The
/// file is valid after [#finish]; before, it has no head. Used by one thread.
public final class BoltFileWriter {
  /// The usual size of pages. bbolt reads files with any other size, too.
  private static final int PAGE_BYTES = 4096;

  private final PageWriter pages;
  private final SortedMap<String, BucketWriter> buckets = new TreeMap<>();

  /// @param file empty
  public BoltFileWriter(FileChannel file) {
    this(file, PAGE_BYTES);
  }

  BoltFileWriter(FileChannel file, int pageBytes) {
    this.pages = new PageWriter(file, pageBytes);
  }

  /// The bucket with this ASCII name, which is created if necessary.
  public BucketWriter bucket(String name) {
    return buckets.computeIfAbsent(name, _ -> new BucketWriter(pages));
  }

  /// Completes all buckets and the file. Returns its length.
  public long finish() throws IOException {
    BucketWriter root = new BucketWriter(pages);
    for (Map.Entry<String, BucketWriter> bucket : buckets.entrySet()) {
      ByteBuffer name = ByteBuffer.wrap(bucket.getKey().getBytes(StandardCharsets.US_ASCII));
      root.add(Format.IS_BUCKET, name, bucket.getValue().finish());
    }
    return pages.finish(root.finishTree());
  }
}

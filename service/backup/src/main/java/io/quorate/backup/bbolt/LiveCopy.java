package io.quorate.backup.bbolt;

import io.quorate.bytes.Bytes;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Copies a bbolt file while another process writes to it.
///
/// The writer reuses pages, so a copy of the bytes would be damaged. This class reads entries in
/// batches, and repeats a batch if a transaction was committed meanwhile. The first batch and the
/// last key of all buckets belong to one transaction. So the copy has that transaction's state for
/// small buckets and for buckets that only grow at their end; others may have later changes.
public final class LiveCopy {
  /// Takes far less time than the 100 ms between two transactions of etcd.
  private static final int BATCH_BYTES = 256 << 10;

  private static final int ATTEMPTS = 1000;

  private LiveCopy() {}

  interface Read<T> {
    T from(BoltFile file) throws IOException;
  }

  private record Start(NavigableMap<Bytes, Bytes> batch, Bytes lastKey) {}

  /// @param target empty
  public static void copy(FileChannel source, FileChannel target) throws IOException {
    BoltFileWriter writer = new BoltFileWriter(target);
    for (var each : inOneTransaction(source, LiveCopy::starts).entrySet()) {
      String name = each.getKey();
      BucketWriter copy = writer.bucket(name);
      Bytes end = each.getValue().lastKey();
      NavigableMap<Bytes, Bytes> batch = each.getValue().batch();
      while (!batch.isEmpty()) {
        for (var entry : batch.entrySet()) {
          copy.add(entry.getKey().asBuffer(), entry.getValue().asBuffer());
        }
        Bytes last = batch.lastKey();
        batch =
            inOneTransaction(source, file -> bucket(file, name).after(last, BATCH_BYTES))
                .headMap(end, true);
      }
    }
    var _ = writer.finish();
  }

  private static Map<String, Start> starts(BoltFile file) throws IOException {
    Map<String, Start> starts = new TreeMap<>();
    for (String name : file.names()) {
      Bucket bucket = bucket(file, name);
      starts.put(
          name,
          new Start(bucket.after(Bytes.EMPTY, BATCH_BYTES), bucket.lastKey().orElse(Bytes.EMPTY)));
    }
    return starts;
  }

  private static Bucket bucket(BoltFile file, String name) throws IOException {
    return file.bucket(name)
        .orElseThrow(
            () -> new InvalidBoltFileException("its bucket %s has disappeared".formatted(name)));
  }

  /// The pages of the newest transaction are never overwritten.
  static <T> T inOneTransaction(FileChannel file, Read<T> read) throws IOException {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      Head before = Head.newest(file, file.size());
      try {
        T result = read.from(BoltFile.open(file, file.size()));
        if (before.equals(Head.newest(file, file.size()))) {
          return result;
        }
      } catch (IOException e) {
        if (before.equals(Head.newest(file, file.size()))) {
          throw e;
        }
      }
    }
    throw new IOException(
        "the database changes faster than it can be read: use a file of 'etcdctl snapshot save'");
  }
}

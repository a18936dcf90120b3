package io.quorate.transaction;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.system.DurableFiles;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.TransactionId;
import io.quorate.runtime.LiveNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file `coordinator.log`, in which version 0.1 keeps the commits of classic two-phase commit.
/// When a server starts, it moves them into the node's log ([io.quorate.runtime.CoordinatorLog])
/// and removes the file.
///
/// A record is its length, its checksum (CRC-32C), and its content: 1 for a commit, the name of the
/// transaction, and the number and names of its participants; or 2 for its end, and the name.
///
/// Bytes that cannot be read are either the end of the last write, which a crash has cut off before
/// it was acknowledged, or damage. Records after the damage are read, too, but a commit may be
/// missing, so the file is not complete.
public final class LegacyCoordinatorLog {
  private static final Logger LOG = LoggerFactory.getLogger(LegacyCoordinatorLog.class);

  private static final String NAME = "coordinator.log";

  private static final int COMMIT = 1;
  private static final int END = 2;

  private static final int HEAD_BYTES = 2 * Integer.BYTES;
  private static final int END_BYTES = 1 + 3 * Long.BYTES;

  /// No record has as many zeros in a row, so these are sectors that were never written.
  private static final int ZEROS_OF_LOST_SECTOR = 16;

  private final SortedMap<TransactionId, List<NodeId>> commits = new TreeMap<>();
  private boolean complete = true;

  private LegacyCoordinatorLog() {}

  /// The commits that have not ended.
  SortedMap<TransactionId, List<NodeId>> commits() {
    return commits;
  }

  /// Whether no commit can be missing.
  boolean isComplete() {
    return complete;
  }

  // ---- migration

  /// Moves the file's commits, if there is one, into the log of a node that has started. Returns
  /// when they are durable and the file is removed. After a crash this can be repeated, since no
  /// transaction is committed before it returns.
  ///
  /// @param folder the server's data folder
  /// @throws UncheckedIOException if the file cannot be read or removed
  /// @throws RuntimeException if the node fails
  public static void migrate(Path folder, LiveNode node) {
    Path file = folder.resolve(NAME);
    if (!Files.exists(file)) {
      return;
    }
    try {
      LegacyCoordinatorLog old = read(file);
      CompletableFuture<Boolean> durable = new CompletableFuture<>();
      var _ = node.failure().thenAccept(durable::completeExceptionally);
      node.handle()
          .loop()
          .execute(() ->
              node.handle()
                  .groups()
                  .coordinatorLog()
                  .adopt(old.commits, old.complete, () -> durable.complete(true)));
      var _ = durable.join();
      old.remove(file);
      LOG.info("{}: moved {} commits to the log of the node", file, old.commits.size());
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot read the log of the coordinator %s: %s".formatted(file, e.getMessage()), e);
    }
  }

  /// Keeps a damaged file under another name, for operators.
  private void remove(Path file) throws IOException {
    if (complete) {
      Files.delete(file);
    } else {
      Path kept = file.resolveSibling(NAME + ".damaged");
      LOG.error(
          "{} is damaged: transactions of classic two-phase commit that it does not contain stay in doubt; see 'quorate txn list'. The file is kept as {}",
          file,
          kept);
      DurableFiles.rename(file, kept);
    }
    Files.deleteIfExists(file.resolveSibling(NAME + ".new"));
    DurableFiles.syncFolderOf(file);
  }

  // ---- reading

  static LegacyCoordinatorLog read(Path file) throws IOException {
    LegacyCoordinatorLog log = new LegacyCoordinatorLog();
    try (FileChannel in = FileChannel.open(file);
        Arena arena = Arena.ofConfined()) {
      log.read(in.map(FileChannel.MapMode.READ_ONLY, 0, in.size(), arena).asByteBuffer());
    }
    return log;
  }

  private void read(ByteBuffer in) {
    int unreadableFrom = -1;
    while (in.hasRemaining()) {
      int length = readRecord(in);
      if (length == 0) {
        if (unreadableFrom < 0) {
          unreadableFrom = in.position();
        }
        length = 1;
      } else if (unreadableFrom >= 0) {
        complete = false;
        unreadableFrom = -1;
      }
      in.position(in.position() + length);
    }
    if (unreadableFrom >= 0 && !isCut(in.position(unreadableFrom).slice())) {
      complete = false;
    }
  }

  /// Takes the length from the record's content, so a damaged length field does no harm.
  ///
  /// @return the record's length, or 0 if there is no record at this place
  private int readRecord(ByteBuffer in) {
    int start = in.position() + HEAD_BYTES;
    int left = in.limit() - start;
    if (left < END_BYTES) {
      return 0;
    }
    int length = contentLength(in, start);
    if (length == 0
        || length > left
        || Bytes.copyOf(in.slice(start, length), length).crc32c()
            != in.getInt(start - Integer.BYTES)) {
      return 0;
    }
    apply(in.slice(start, length));
    return HEAD_BYTES + length;
  }

  /// The length that a record's kind and number of participants give it, or 0.
  private static int contentLength(ByteBuffer in, int start) {
    byte kind = in.get(start);
    if (kind == END) {
      return END_BYTES;
    }
    if (kind != COMMIT || in.limit() - start < END_BYTES + Short.BYTES) {
      return 0;
    }
    int participants = Short.toUnsignedInt(in.getShort(start + END_BYTES));
    return END_BYTES + Short.BYTES + participants * Long.BYTES;
  }

  private void apply(ByteBuffer record) {
    byte kind = record.get();
    TransactionId id =
        new TransactionId(new NodeId(record.getLong()), record.getLong(), record.getLong());
    if (kind == END) {
      commits.remove(id);
    } else {
      List<NodeId> participants = new ArrayList<>();
      for (int count = Short.toUnsignedInt(record.getShort()); count > 0; count--) {
        participants.add(new NodeId(record.getLong()));
      }
      commits.put(id, participants);
    }
  }

  /// Whether the unreadable end of the file is an incomplete write: the file ends too early, or
  /// some sectors were not written. Otherwise a complete record was damaged.
  private static boolean isCut(ByteBuffer rest) {
    if (rest.remaining() < HEAD_BYTES + END_BYTES
        || rest.getInt(0) > rest.remaining() - HEAD_BYTES) {
      return true;
    }
    int zeros = 0;
    while (rest.hasRemaining() && zeros < ZEROS_OF_LOST_SECTOR) {
      zeros = rest.get() == 0 ? zeros + 1 : 0;
    }
    return zeros == ZEROS_OF_LOST_SECTOR;
  }
}

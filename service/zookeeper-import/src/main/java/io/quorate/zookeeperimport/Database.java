package io.quorate.zookeeperimport;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.CheckedInputStream;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.InputArchive;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.apache.zookeeper.server.persistence.SnapStream;
import org.apache.zookeeper.server.persistence.TxnLog.TxnIterator;
import org.apache.zookeeper.server.persistence.Util;
import org.apache.zookeeper.server.util.ZxidUtils;
import org.apache.zookeeper.txn.CreateSessionTxn;
import org.apache.zookeeper.txn.TxnHeader;

/// The state with which a ZooKeeper server would start. Unlike that server, this refuses logs with
/// a gap.
final class Database {
  /// ZooKeeper reads no longer record, and an ensemble may have raised that limit.
  private static final String RECORD_LIMIT = "jute.maxbuffer";

  private static final int RECORD_BYTES_MAX = 256 << 20;

  private static final int LOG_HEADER_BYTES = 16;

  /// Zxid, version and value of a snapshot's digest, and the checksum after them.
  private static final int SEALED_DIGEST_BYTES = 20 + 13;

  static {
    System.setProperty(RECORD_LIMIT, System.getProperty(RECORD_LIMIT, "" + RECORD_BYTES_MAX));
  }

  private DataTree tree = new DataTree();

  /// Timeouts in milliseconds, by the id of the session.
  private final Map<Long, Integer> sessions = new TreeMap<>();

  private long zxid;

  /// The zxid of the newest snapshot that could not be read.
  private long skipped;

  /// The first zxid after which the tree has another digest than it had in ZooKeeper, or 0.
  private long mismatch;

  private final List<String> warnings = new ArrayList<>();

  /// @param snapshots the folder with these files, as `logs` is
  Database(Path snapshots, Path logs) throws IOException {
    loadSnapshot(snapshots);
    tree.addDigestWatcher(at -> mismatch = mismatch == 0 ? at : mismatch);
    replay(logs);
    if (mismatch != 0) {
      warnings.add(
          "from zxid 0x%x on, the tree differs from the digest in ZooKeeper's log: transactions may be missing. Try the directory of another server"
              .formatted(mismatch));
    }
    tree.addConfigNode(); // which ZooKeeper 3.4 lacks
  }

  DataTree tree() {
    return tree;
  }

  Map<Long, Integer> sessions() {
    return sessions;
  }

  /// That of the last transaction.
  long zxid() {
    return zxid;
  }

  List<String> warnings() {
    return warnings;
  }

  /// Newest first.
  static List<File> files(Path folder, String prefix) {
    return Util.sortDataDir(
        folder.toFile().listFiles((_, name) -> Util.getZxidFromName(name, prefix) >= 0),
        prefix,
        false);
  }

  /// ZooKeeper 3.4 may have no snapshot yet. Then the logs must begin with the first transaction.
  private void loadSnapshot(Path folder) throws IOException {
    for (File file : files(folder, FileSnap.SNAPSHOT_FILE_PREFIX)) {
      try {
        zxid = readSnapshot(file);
        return;
      } catch (IOException | RuntimeException _) {
        warnings.add("%s is damaged or incomplete; older files were used".formatted(file));
        skipped =
            Math.max(skipped, Util.getZxidFromName(file.getName(), FileSnap.SNAPSHOT_FILE_PREFIX));
        tree = new DataTree();
        sessions.clear();
      }
    }
  }

  /// A digest and the last zxid may follow the tree and its checksum. The file does not say which
  /// of them it has: ZooKeeper's reader knows that from the server's settings, and this one from
  /// the length.
  private long readSnapshot(File file) throws IOException {
    long first = Util.getZxidFromName(file.getName(), FileSnap.SNAPSHOT_FILE_PREFIX);
    try (CheckedInputStream in = SnapStream.getInputStream(file)) {
      InputArchive archive = BinaryInputArchive.getArchive(in);
      FileSnap.deserialize(tree, sessions, archive);
      SnapStream.checkSealIntegrity(in, archive);
      byte[] rest = in.readNBytes(SEALED_DIGEST_BYTES);
      if (rest.length == SEALED_DIGEST_BYTES) {
        var _ =
            tree.deserializeZxidDigest(
                BinaryInputArchive.getArchive(new ByteArrayInputStream(rest)), first);
      }
    }
    tree.lastProcessedZxid = first;
    if (tree.getDigestFromLoadedSnapshot() != null) {
      tree.compareSnapshotDigests(first);
    }
    return first;
  }

  private void replay(Path folder) throws IOException {
    // ZooKeeper's reader deletes empty logs, so it gets links to the others.
    Path links = Files.createTempDirectory("zookeeper-logs");
    links.toFile().deleteOnExit();
    List<File> logs = files(folder, FileTxnLog.LOG_FILE_PREFIX);
    for (File log : logs) {
      long length = log.length();
      if (length > 0 && length < LOG_HEADER_BYTES && log.equals(logs.getFirst())) {
        warnings.add(
            "%s ends within its header, as after a crash. It has no transactions, and was skipped"
                .formatted(log));
      } else if (length > 0) {
        Files.createSymbolicLink(links.resolve(log.getName()), log.toPath().toAbsolutePath())
            .toFile()
            .deleteOnExit();
      }
    }
    try (TxnIterator log = new FileTxnLog(links.toFile()).read(zxid + 1)) {
      for (boolean hasMore = log.getHeader() != null; hasMore; hasMore = log.next()) {
        apply(log);
      }
    } catch (IOException | RuntimeException e) {
      throw new IOException(
          "cannot read the transaction logs in %s after zxid 0x%x: %s. Use the directory of another server"
              .formatted(folder, zxid, reason(e)),
          e);
    }
    if (zxid < skipped) {
      throw new IOException(
          "the snapshot of zxid 0x%x is damaged, and the transaction logs end at 0x%x. Use the directory of another server"
              .formatted(skipped, zxid));
    }
  }

  /// The reader takes any other early end of a file for the end of its transactions.
  private static String reason(Exception failure) {
    return failure instanceof EOFException
        ? "a log ends within its header"
        : Objects.requireNonNullElse(failure.getMessage(), "a record is damaged");
  }

  private void apply(TxnIterator log) throws IOException {
    TxnHeader header = log.getHeader();
    long next = header.getZxid();
    if (next <= zxid) {
      return;
    }
    if (!follows(next)) {
      throw new IOException("the next transaction is 0x%x, so some are missing".formatted(next));
    }
    if (log.getTxn() instanceof CreateSessionTxn created) {
      sessions.put(header.getClientId(), created.getTimeOut());
    } else if (header.getType() == OpCode.closeSession) {
      sessions.remove(header.getClientId());
    }
    var _ = tree.processTxn(header, log.getTxn()); // may fail: a snapshot has some later changes
    var _ = tree.compareDigest(header, log.getTxn(), log.getDigest());
    zxid = next;
  }

  /// Nothing tells where an epoch has ended, but the logs must reach a snapshot that was skipped.
  private boolean follows(long next) {
    return next == zxid + 1
        || ((zxid >= skipped || next <= skipped)
            && ZxidUtils.getEpochFromZxid(next) > ZxidUtils.getEpochFromZxid(zxid)
            && ZxidUtils.getCounterFromZxid(next) <= 1);
  }
}

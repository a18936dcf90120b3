package io.quorate.zookeeperimport;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.apache.zookeeper.server.persistence.FileTxnLog;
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
        zxid =
            new FileSnap(folder.toFile()) {
              @Override
              protected List<File> findNValidSnapshots(int count) {
                return new ArrayList<>(List.of(file));
              }
            }.deserialize(tree, sessions);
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

  private void replay(Path folder) throws IOException {
    // ZooKeeper's reader deletes empty logs, so it gets links to the others.
    Path links = Files.createTempDirectory("zookeeper-logs");
    links.toFile().deleteOnExit();
    for (File log : files(folder, FileTxnLog.LOG_FILE_PREFIX)) {
      if (log.length() > 0) {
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
              .formatted(folder, zxid, e.getMessage()),
          e);
    }
    if (zxid < skipped) {
      throw new IOException(
          "the snapshot of zxid 0x%x is damaged, and the transaction logs end at 0x%x. Use the directory of another server"
              .formatted(skipped, zxid));
    }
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

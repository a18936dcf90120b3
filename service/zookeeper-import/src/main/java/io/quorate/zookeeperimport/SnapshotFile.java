package io.quorate.zookeeperimport;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Lease;
import io.quorate.kv.tree.ImportedNode;
import io.quorate.kv.tree.NodeStat;
import io.quorate.kv.tree.TreeChange.Mode;
import io.quorate.kv.tree.TreePath;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.zip.Adler32;
import java.util.zip.CheckedOutputStream;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.OutputArchive;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.StatPersisted;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.EphemeralType;
import org.apache.zookeeper.server.ReferenceCountedACLCache;
import org.apache.zookeeper.server.persistence.FileHeader;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.apache.zookeeper.server.persistence.SnapStream;

/// Writes a snapshot of ZooKeeper. It ends with the checksum of the tree, without a digest, so a
/// server reads it whatever its setting `digest.enabled` is.
final class SnapshotFile {
  private static final int VERSION = 2;
  private static final long DATABASE_ID = -1;

  /// The path after the last znode. That of the root is empty.
  private static final String END = "/";

  private SnapshotFile() {}

  /// @param nodes each after its parent
  static void write(Path file, List<Lease> sessions, List<ImportedNode> nodes) throws IOException {
    try (FileOutputStream disk = new FileOutputStream(file.toFile())) {
      CheckedOutputStream out =
          new CheckedOutputStream(new BufferedOutputStream(disk), new Adler32());
      OutputArchive archive = BinaryOutputArchive.getArchive(out);
      archive.writeRecord(new FileHeader(FileSnap.SNAP_MAGIC, VERSION, DATABASE_ID), "header");
      archive.writeInt(sessions.size(), "sessions");
      for (Lease session : sessions) {
        archive.writeLong(session.id(), "id");
        archive.writeInt(
            Math.clamp(TimeUnit.SECONDS.toMillis(session.ttl()), 1, Integer.MAX_VALUE), "timeout");
      }
      writeNodes(nodes, archive);
      SnapStream.sealStream(out, archive);
      out.flush();
      disk.getFD().sync();
    }
  }

  private static void writeNodes(List<ImportedNode> nodes, OutputArchive archive)
      throws IOException {
    ReferenceCountedACLCache acls = new ReferenceCountedACLCache();
    long[] aclNumbers = nodes.stream().mapToLong(node -> acls.convertAcls(acl(node))).toArray();
    acls.serialize(archive);
    for (int i = 0; i < nodes.size(); i++) {
      ImportedNode node = nodes.get(i);
      archive.writeString(node.path().equals(TreePath.ROOT) ? "" : node.path(), "path");
      archive.writeRecord(
          new DataNode(node.data().map(Bytes::toArray).orElse(null), aclNumbers[i], stat(node)),
          "node");
    }
    archive.writeString(END, "path");
  }

  private static List<ACL> acl(ImportedNode node) {
    return node.acl().stream()
        .map(each -> new ACL(each.permissions(), new Id(each.scheme(), each.id())))
        .toList();
  }

  private static StatPersisted stat(ImportedNode node) {
    NodeStat stat = node.stat();
    return new StatPersisted(
        stat.createdZxid(),
        stat.modifiedZxid(),
        stat.createdTime(),
        stat.modifiedTime(),
        stat.version(),
        stat.childrenVersion(),
        stat.aclVersion(),
        owner(node),
        stat.childrenZxid());
  }

  private static long owner(ImportedNode node) {
    if (node.mode() == Mode.CONTAINER) {
      return EphemeralType.CONTAINER_EPHEMERAL_OWNER;
    }
    return node.mode().hasTtl()
        ? EphemeralType.TTL.toEphemeralOwner(node.ttlMillis())
        : node.stat().ephemeralOwner();
  }
}

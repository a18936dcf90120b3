package io.quorate.architecture.surface;

import io.quorate.architecture.Project;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.runtime.version.Format;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;

/// Which versions of stored and sent data the build reads. Data of every listed version is on the
/// disks of users, or is sent by members of an earlier release.
final class FormatSurface {
  /// @param oldest that the build reads
  /// @param constant the newest, which the build writes
  record Entry(Format format, String name, int oldest, String type, String constant) {}

  static final List<Entry> FORMATS =
      List.of(
          new Entry(
              Format.LOG_SEGMENT, "segment of the write-ahead log", 1, "wal.Segment", "VERSION"),
          new Entry(
              Format.LOG_RECORDS,
              "records of the write-ahead log",
              1,
              "runtime.codec.RecordCodec",
              "VERSION"),
          new Entry(
              Format.SNAPSHOT_FILE, "snapshot file", 1, "wal.snapshot.SnapshotHeader", "VERSION"),
          new Entry(Format.STATE_FILE, "state file", 1, "wal.snapshot.Seal", "VERSION"),
          new Entry(Format.ARCHIVE, "archive", 1, "archive.format.Archive", "VERSION"),
          new Entry(
              Format.JOIN_MESSAGES, "join messages", 1, "server.start.join.JoinRequest", "VERSION"),
          new Entry(
              Format.DRAWN_IDENTITY,
              "drawn identity",
              1,
              "server.start.join.IdentityFile",
              "VERSION"),
          new Entry(Format.HANDSHAKE, "handshake of peers", 1, "net.HandshakeCodec", "VERSION"),
          new Entry(
              Format.MEMBER_CALLS,
              "calls between members",
              1,
              "server.base.peer.Packet",
              "VERSION"),
          new Entry(
              Format.PEER_MESSAGES,
              "messages between peers",
              1,
              "runtime.codec.PeerMessage.Version",
              "CURRENT"),
          new Entry(
              Format.SNAPSHOT_METADATA,
              "metadata of a snapshot",
              2,
              "runtime.codec.SnapshotMetadata",
              "FORMAT_WITH_BASIS"),
          new Entry(
              Format.SESSION_COMMANDS,
              "session commands",
              1,
              "runtime.session.SessionTable",
              "FORMAT"),
          new Entry(
              Format.KV_COMMANDS, "key-value commands", 1, "kv.format.KvCodec", "SUBTREE_VERSION"),
          new Entry(
              Format.KV_RESULTS, "key-value results", 1, "kv.format.KvResultCodec", "VERSION"),
          new Entry(
              Format.KEYSPACE_FILES, "keyspace in state files", 1, "store.SavedLog", "FORMAT"),
          new Entry(
              Format.SNAPSHOT_KEYS,
              "keys in a snapshot",
              1,
              "kv.state.SnapshotFormat",
              "FORMAT_VERSION_WITH_LEASES"),
          new Entry(
              Format.TRANSACTION_METADATA,
              "metadata of a prepared transaction",
              2,
              "transaction.TransactionMetadata",
              "VERSION"),
          new Entry(
              Format.DATABASE_DECISION,
              "decision of a transaction over databases",
              1,
              "client.decision.StoredDecision",
              "VERSION"),
          new Entry(
              Format.GROUP_BACKUP,
              "backup of an embedded group",
              1,
              "runtime.recovery.GroupBackup",
              "FORMAT"),
          new Entry(
              Format.FINISHED_TRANSACTIONS,
              "note about finished transactions",
              1,
              "jta.cluster.Note",
              "VERSION"),
          new Entry(
              Format.MEMBERS_AND_KEYSPACES,
              "members and keyspaces",
              4,
              "server.cluster.ClusterState",
              "VERSION_WITH_TAGS"));

  private FormatSurface() {}

  /// Also lists what each release reads, so that no new version can be assigned to a release that
  /// exists already.
  static Listing list() throws IOException {
    List<ClusterVersion> releases =
        Files.readAllLines(Project.ROOT.resolve("surface/releases.txt")).stream()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .map(line -> ClusterVersion.parse(line.substring(0, line.indexOf(' '))))
            .filter(release -> !release.isBefore(ClusterVersion.INITIAL))
            .toList();
    Listing listing = new Listing();
    for (Entry format : FORMATS) {
      for (int version = format.oldest; version <= newest(format); version++) {
        listing.add(format.name, "version " + version);
      }
      for (ClusterVersion release : releases) {
        listing.add(
            "written at cluster version " + release,
            format.name + " " + format.format.newestAt(release));
      }
    }
    return listing;
  }

  static int newest(Entry format) {
    Class<?> type =
        Classes.named("io.quorate." + format.type)
            .orElseThrow(() -> new IllegalStateException("no type of this name: " + format));
    return Arrays.stream(type.getDeclaredFields())
        .filter(field -> field.getName().equals(format.constant))
        .mapToInt(Classes::value)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no such constant: " + format));
  }
}

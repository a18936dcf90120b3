package io.quorate.architecture.surface;

import java.util.Arrays;
import java.util.List;

/// Which versions of stored and sent data the build reads. Data of every listed version is on the
/// disks of users, or is sent by members of an earlier release.
final class FormatSurface {
  /// @param oldest that the build reads
  /// @param constant the newest, which the build writes
  private record Format(String name, int oldest, String type, String constant) {}

  private static final List<Format> FORMATS =
      List.of(
          new Format("segment of the write-ahead log", 1, "wal.Segment", "VERSION"),
          new Format("snapshot file", 1, "wal.snapshot.SnapshotHeader", "VERSION"),
          new Format("state file", 1, "wal.snapshot.Seal", "VERSION"),
          new Format("handshake of peers", 1, "net.HandshakeCodec", "VERSION"),
          new Format("messages between peers", 1, "runtime.codec.PeerMessage.Version", "CURRENT"),
          new Format(
              "metadata of a snapshot", 2, "runtime.codec.SnapshotMetadata", "FORMAT_WITH_BASIS"),
          new Format("session commands", 1, "runtime.session.SessionTable", "FORMAT"),
          new Format("key-value commands", 1, "kv.KvCodec", "QUOTA_VERSION"),
          new Format("key-value results", 1, "kv.KvResultCodec", "VERSION"),
          new Format("keyspace in state files", 1, "store.SavedLog", "FORMAT"),
          new Format("keys in a snapshot", 1, "kv.SnapshotFormat", "FORMAT_VERSION_WITH_LEASES"),
          new Format(
              "metadata of a prepared transaction",
              2,
              "transaction.TransactionMetadata",
              "VERSION"),
          new Format(
              "decision of a transaction over databases",
              1,
              "client.decision.StoredDecision",
              "VERSION"),
          new Format("backup of an embedded group", 1, "runtime.recovery.GroupBackup", "FORMAT"),
          new Format("note about finished transactions", 1, "jta.cluster.Note", "VERSION"),
          new Format("members and keyspaces", 4, "server.cluster.MemberFormat", "VERSION"));

  private FormatSurface() {}

  static Listing list() {
    Listing listing = new Listing();
    for (Format format : FORMATS) {
      for (int version = format.oldest; version <= newest(format); version++) {
        listing.add(format.name, "version " + version);
      }
    }
    return listing;
  }

  private static int newest(Format format) {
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

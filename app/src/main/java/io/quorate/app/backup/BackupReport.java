package io.quorate.app.backup;

import io.quorate.backup.EtcdBackup;
import io.quorate.cli.Table;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// What a backup has, for output.
///
/// @param compactRevision of the last compaction, -1 if there was none
/// @param versions of keys, deletions included
/// @param mayBeBehind whether a member without a leader has written it
/// @param keyspaces besides that of etcd's clients, which the other figures describe
record BackupReport(
    String file,
    long bytes,
    long revision,
    long compactRevision,
    long versions,
    int leases,
    int users,
    boolean mayBeBehind,
    List<Further> keyspaces) {
  record Further(String name, long revision, long versions, int leases) {}

  static BackupReport of(Path file, EtcdBackup backup) throws IOException {
    List<Further> keyspaces = new ArrayList<>();
    for (var each : backup.furtherKeyspaces().entrySet()) {
      EtcdBackup keys = each.getValue();
      keyspaces.add(
          new Further(each.getKey().name(), keys.revision(), versions(keys), keys.leases().size()));
    }
    return new BackupReport(
        file.toString(),
        Files.size(backup.path()),
        backup.revision(),
        backup.compactRevision(),
        versions(backup),
        backup.leases().size(),
        backup.users().users().size(),
        backup.mayBeBehind(),
        keyspaces);
  }

  private static long versions(EtcdBackup backup) throws IOException {
    long[] versions = new long[1];
    backup.changes((_, _) -> versions[0]++);
    return versions[0];
  }

  void print(PrintWriter out) {
    Table table =
        new Table("FILE", "REVISION", "COMPACTED", "VERSIONS", "LEASES", "USERS", "BYTES");
    table.row(
        file,
        Long.toString(revision),
        compactRevision < 0 ? "-" : Long.toString(compactRevision),
        "%,d".formatted(versions),
        "%,d".formatted(leases),
        "%,d".formatted(users),
        "%,d".formatted(bytes));
    table.print(out);
    if (!keyspaces.isEmpty()) {
      Table further = new Table("FURTHER KEYSPACE", "REVISION", "VERSIONS", "LEASES");
      keyspaces.forEach(each ->
          further.row(
              each.name,
              Long.toString(each.revision),
              "%,d".formatted(each.versions),
              "%,d".formatted(each.leases)));
      out.println();
      further.print(out);
    }
    printIfBehind(out);
  }

  void printIfBehind(PrintWriter out) {
    if (mayBeBehind) {
      out.printf(
          "The backup may be behind: it has revision %d of a member that had no leader. The cluster"
              + " may have later changes.%n",
          revision);
    }
  }
}

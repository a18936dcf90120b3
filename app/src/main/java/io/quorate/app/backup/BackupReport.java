package io.quorate.app.backup;

import io.quorate.backup.EtcdBackup;
import io.quorate.cli.Table;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;

/// What a backup has, for output.
///
/// @param compactRevision of the last compaction, -1 if there was none
/// @param versions of keys, deletions included
/// @param mayBeBehind whether a member without a leader has written it
record BackupReport(
    String file,
    long bytes,
    long revision,
    long compactRevision,
    long versions,
    int leases,
    int users,
    boolean mayBeBehind) {
  static BackupReport of(Path file, EtcdBackup backup) throws IOException {
    long[] versions = new long[1];
    backup.changes((_, _) -> versions[0]++);
    return new BackupReport(
        file.toString(),
        Files.size(file),
        backup.revision(),
        backup.compactRevision(),
        versions[0],
        backup.leases().size(),
        backup.users().users().size(),
        backup.mayBeBehind());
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
    if (mayBeBehind) {
      out.printf(
          "The backup may be behind: it has revision %d of a member that had no leader. The cluster"
              + " may have later changes.%n",
          revision);
    }
  }
}

package io.quorate.cli.keyspace;

import io.quorate.cli.Table;
import io.quorate.client.Keyspace;
import io.quorate.client.KeyspaceDetails;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.List;

/// A keyspace, for output.
///
/// @param group the number of the group that holds it
/// @param engine the replication protocol of the group
/// @param quotaBytes the size limit, -1 for none
/// @param bytesInUse -1 if it is not known
/// @param replicas the wanted number, 0 for one on every member
/// @param retention as `--retention` takes it
/// @param requestsPerSecond 0 for no limit
/// @param bytesPerSecond 0 for no limit
record KeyspaceReport(
    String name,
    long group,
    String engine,
    long quotaBytes,
    long bytesInUse,
    int replicas,
    String retention,
    long requestsPerSecond,
    long bytesPerSecond) {
  static KeyspaceReport of(KeyspaceDetails details) {
    Keyspace keyspace = details.keyspace();
    return new KeyspaceReport(
        keyspace.name(),
        keyspace.group(),
        keyspace.engine().word(),
        keyspace.quotaBytes(),
        keyspace.bytesInUse(),
        details.replicas(),
        SettingText.retention(details),
        details.requestsPerSecond(),
        details.bytesPerSecond());
  }

  /// Prints a table. It has columns for replicas and limits only if a keyspace uses them.
  static void print(List<KeyspaceReport> reports, PrintWriter out) {
    String[] titles = {
      "NAME",
      "GROUP",
      "ENGINE",
      "BYTES IN USE",
      "QUOTA",
      "REPLICAS",
      "RETENTION",
      "REQUESTS/S",
      "BYTES/S"
    };
    int columns =
        reports.stream().allMatch(KeyspaceReport::hasOnlyQuota)
            ? List.of(titles).indexOf("REPLICAS")
            : titles.length;
    Table table = new Table(Arrays.copyOf(titles, columns));
    reports.forEach(report -> table.row(Arrays.copyOf(report.cells(), columns)));
    table.print(out);
  }

  private boolean hasOnlyQuota() {
    return replicas == 0
        && retention.equals(SettingText.SERVER)
        && requestsPerSecond == 0
        && bytesPerSecond == 0;
  }

  private String[] cells() {
    return new String[] {
      name,
      Long.toString(group),
      engine,
      bytesInUse < 0 ? "unknown" : "%,d".formatted(bytesInUse),
      limit(quotaBytes),
      SettingText.replicas(replicas),
      retention,
      limit(requestsPerSecond),
      limit(bytesPerSecond)
    };
  }

  private static String limit(long value) {
    return value <= 0 ? "none" : "%,d".formatted(value);
  }
}

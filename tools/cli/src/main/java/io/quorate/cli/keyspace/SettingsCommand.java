package io.quorate.cli.keyspace;

import io.quorate.cli.ClusterCommand;
import io.quorate.client.KeyspaceOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that `quorate keyspace create` and `update` share.
abstract class SettingsCommand extends ClusterCommand {
  @Option(
      names = "--quota-bytes",
      paramLabel = "N",
      description =
          "Size limit of keys and values, including old revisions. A full keyspace accepts only"
              + " deletions and compactions. 0 means 2 GiB, a negative number no limit.")
  private @Nullable Long quotaBytes;

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description = "Number of members that hold the keyspace, or 'all'.")
  private @Nullable String replicas;

  @Option(
      names = "--retention",
      paramLabel = "HISTORY",
      description =
          "History that auto-compaction keeps: a period such as 1h, revisions such as 1000rev,"
              + " 'off' for all of it, or 'server' for what the flags of the servers say.")
  private @Nullable String retention;

  @Option(
      names = "--requests-per-second",
      paramLabel = "N",
      description = "Rate limit for requests; 0 means none.")
  private @Nullable Long requestsPerSecond;

  @Option(
      names = "--bytes-per-second",
      paramLabel = "N",
      description = "Rate limit for bytes; 0 means none.")
  private @Nullable Long bytesPerSecond;

  /// [KeyspaceOptions#NONE] if the command line has none of the options.
  final KeyspaceOptions options() {
    KeyspaceOptions options =
        retention == null
            ? KeyspaceOptions.NONE
            : parseOption(
                "--retention",
                retention,
                text -> SettingText.withRetention(KeyspaceOptions.NONE, text));
    if (quotaBytes != null) {
      options = options.withQuotaBytes(quotaBytes);
    }
    if (replicas != null) {
      options =
          options.withReplicas(parseOption("--replicas", replicas, SettingText::parseReplicas));
    }
    if (requestsPerSecond != null) {
      requireAtLeast(0, "--requests-per-second", requestsPerSecond);
      options = options.withRequestsPerSecond(requestsPerSecond);
    }
    if (bytesPerSecond != null) {
      requireAtLeast(0, "--bytes-per-second", bytesPerSecond);
      options = options.withBytesPerSecond(bytesPerSecond);
    }
    return options;
  }
}

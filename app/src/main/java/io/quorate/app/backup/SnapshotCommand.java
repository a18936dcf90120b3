package io.quorate.app.backup;

import io.quorate.cli.CommandGroup;
import picocli.CommandLine.Command;

/// `quorate snapshot`.
@Command(
    name = "snapshot",
    header = "Saves one keyspace, and describes or restores a backup.",
    description = {
      "",
      "Backups have the format of 'etcdctl snapshot save'. 'quorate restore' creates a new cluster"
          + " from them."
    },
    subcommands = {SaveCommand.class, StatusCommand.class, RestoreCommand.class},
    footer = {
      "",
      "Exit codes: 0 success; 1 no server answers, or the file cannot be used; 64 invalid command"
          + " line.",
      "",
      "Examples:",
      "  quorate snapshot save backup.db --endpoints 10.0.0.1:2379",
      "  quorate snapshot status backup.db"
    })
public final class SnapshotCommand extends CommandGroup {}

package io.quorate.cli.tenant;

import io.quorate.cli.CommandGroup;
import picocli.CommandLine.Command;

/// `quorate tenant`.
@Command(
    name = "tenant",
    header = "Creates keyspaces with bound users from a file.",
    subcommands = ApplyCommand.class,
    footer = {"", "Examples:", "  quorate tenant apply tenants.yaml --dry-run --user root"})
public final class TenantCommand extends CommandGroup {}

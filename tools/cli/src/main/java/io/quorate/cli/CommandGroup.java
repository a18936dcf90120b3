package io.quorate.cli;

import picocli.CommandLine.Command;

/// The base of commands that only have others below them.
@Command(synopsisSubcommandLabel = "COMMAND", commandListHeading = "%nCommands:%n")
public abstract class CommandGroup extends Subcommand {
  protected CommandGroup() {}

  @Override
  public final Integer call() {
    throw missingCommand();
  }
}

package io.quorate.cli.operate;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `quorate defrag`.
@Command(
    name = "defrag",
    header = "Does nothing: the storage needs no defragmentation.",
    description = {"", "Exists for scripts that call it.", ""})
public final class DefragCommand extends RequestCommand {
  @Option(names = "--cluster", hidden = true, description = "Has no effect.")
  @SuppressWarnings("UnusedVariable") // for picocli, which sets it
  private boolean cluster;

  @Option(names = "--data-dir", paramLabel = "DIR", hidden = true, description = "Has no effect.")
  @SuppressWarnings("UnusedVariable") // for picocli, which sets it
  private String folder = "";

  @Override
  public Integer call() {
    out().println("nothing to do: the storage needs no defragmentation");
    return DONE;
  }
}

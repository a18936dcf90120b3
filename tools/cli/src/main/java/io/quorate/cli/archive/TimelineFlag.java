package io.quorate.cli.archive;

import io.quorate.archive.format.Archive;
import io.quorate.archive.read.Catalog;
import io.quorate.archive.store.Cipher;
import io.quorate.archive.store.ObjectStore;
import java.io.IOException;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `--timeline`.
@SuppressWarnings("exports") // the types are exported to the other commands
public final class TimelineFlag {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec command = CommandSpec.create();

  @Option(
      names = "--timeline",
      paramLabel = "ID",
      description = "Read only this timeline, as 'quorate archive list' names it.")
  private @Nullable String timeline;

  public TimelineFlag() {}

  public Catalog catalog(ObjectStore store, Cipher cipher) throws IOException {
    if (timeline != null && !timeline.matches("[0-9a-fA-F]{1,16}")) {
      throw new ParameterException(
          command.commandLine(),
          "--timeline '%s' is invalid: expected up to 16 hexadecimal digits".formatted(timeline));
    }
    return Catalog.of(
        new Archive(store, cipher),
        timeline == null
            ? OptionalLong.empty()
            : OptionalLong.of(Long.parseUnsignedLong(timeline, 16)));
  }
}

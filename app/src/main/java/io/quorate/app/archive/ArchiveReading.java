package io.quorate.app.archive;

import io.quorate.archive.read.Catalog;
import io.quorate.archive.store.Cipher;
import io.quorate.archive.store.ObjectStore;
import io.quorate.cli.OutputFlags;
import io.quorate.cli.Subcommand;
import io.quorate.cli.archive.ArchiveFlags;
import io.quorate.cli.archive.TimelineFlag;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.function.BiConsumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// The base of the commands that read an archive, and need no cluster.
abstract class ArchiveReading extends Subcommand {
  @Parameters(index = "0", paramLabel = "ARCHIVE", description = ArchiveFlags.LOCATION)
  private String location = "";

  @Mixin private ArchiveFlags archive = new ArchiveFlags();
  @Mixin private TimelineFlag timeline = new TimelineFlag();
  @Mixin private OutputFlags output = new OutputFlags();

  /// @throws picocli.CommandLine.ParameterException before anything is read
  void checkOptions() {}

  /// Returns the exit code.
  abstract int read(Catalog catalog) throws IOException;

  @Override
  public final Integer call() throws IOException {
    var _ = output.form();
    checkOptions();
    Cipher cipher = archive.cipher();
    try (ObjectStore store = archive.store(location)) {
      return read(timeline.catalog(store, cipher));
    }
  }

  final <R> void show(R result, BiConsumer<R, PrintWriter> people) {
    output.print(result, out(), people);
  }
}

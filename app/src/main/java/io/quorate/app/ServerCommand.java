package io.quorate.app;

import io.quorate.cli.OutputFailedException;
import io.quorate.cli.StandardOutput;
import io.quorate.server.ServerCommandLine;
import io.quorate.server.flags.LogOptions;
import io.quorate.server.process.HugePages;
import io.quorate.server.process.MarkingTrigger;
import io.quorate.server.process.OutOfMemoryHandler;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

/// `quorate server`. [ServerCommandLine] parses its flags, because they have etcd's syntax.
@Command(
    name = ServerCommand.NAME,
    header = "Runs a server. Accepts etcd's flags and environment variables.",
    description = {"", "'quorate server --help' lists all flags."},
    customSynopsis = "quorate server [FLAGS]")
final class ServerCommand implements Callable<Integer> {
  static final String NAME = "server";

  private static final Logger LOG = LoggerFactory.getLogger(ServerCommand.class);

  @Unmatched private List<String> arguments = new ArrayList<>();

  @Override
  public Integer call() {
    return run(arguments);
  }

  static int run(List<String> arguments) {
    PrintStream out =
        new PrintStream(
            StandardOutput.ofProcess(System.out.charset()).bytes(), true, System.out.charset());
    try {
      return ServerCommandLine.run(
          arguments, System.getenv(), ServerCommand::configureLog, out, System.err);
    } catch (OutputFailedException e) {
      return QuorateCommand.failed("quorate server", e, Main.standardError());
    }
  }

  /// Exceptions that no code handles are logged. An [OutOfMemoryError] ends the process.
  private static void configureLog(LogOptions options) {
    LogbackSetup.configureQueued(options);
    HangupSignal.reopenLogFiles(options);
    LogbackSetup.onException(OutOfMemoryHandler::endIfCauseOf);
    Thread.setDefaultUncaughtExceptionHandler((thread, e) -> {
      OutOfMemoryHandler.endIfCauseOf(e); // logging may need memory
      LOG.error("thread {} failed", thread.getName(), e);
    });
    OutOfMemoryHandler.watchHeap();
    MarkingTrigger.startIfRequested();
    HugePages.startIfRequested();
  }
}

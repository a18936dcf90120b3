package io.quorate.app;

import io.quorate.cli.OutputFailedException;
import io.quorate.cli.StandardOutput;
import io.quorate.server.ServerCommandLine;
import io.quorate.server.base.process.HugePages;
import io.quorate.server.base.process.MarkingTrigger;
import io.quorate.server.base.process.OutOfMemoryHandler;
import io.quorate.server.flags.LogOptions;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The entry point of a server. The launcher starts it without the jars in `tool-jars.txt`, so it
/// must not use [Main] or any command.
public final class ServerMain {
  private ServerMain() {}

  /// @param arguments the flags of the server
  public static void main(String[] arguments) {
    // Scripts parse numbers, so their format does not depend on the locale.
    Locale.setDefault(Locale.ROOT);
    LogbackProvider.install();
    System.exit(run(List.of(arguments)));
  }

  /// Runs a server until it stops, and returns the exit code.
  static int run(List<String> arguments) {
    PrintStream out =
        new PrintStream(
            StandardOutput.ofProcess(System.out.charset()).bytes(), true, System.out.charset());
    try {
      return ServerCommandLine.run(
          arguments, System.getenv(), ServerMain::configureLog, out, System.err);
    } catch (OutputFailedException e) {
      return e.report("quorate server", new PrintWriter(System.err, true, System.err.charset()));
    }
  }

  /// Exceptions that no code handles are logged. An [OutOfMemoryError] ends the process.
  private static void configureLog(LogOptions options) {
    LogbackSetup.configureQueued(options);
    HangupSignal.reopenLogFiles(options);
    LogbackSetup.onException(OutOfMemoryHandler::endIfCauseOf);
    Logger log = LoggerFactory.getLogger(ServerMain.class);
    Thread.setDefaultUncaughtExceptionHandler((thread, e) -> {
      OutOfMemoryHandler.endIfCauseOf(e); // logging may need memory
      log.error("thread {} failed", thread.getName(), e);
    });
    OutOfMemoryHandler.watchHeap();
    MarkingTrigger.startIfRequested();
    HugePages.startIfRequested();
  }
}

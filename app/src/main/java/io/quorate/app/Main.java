package io.quorate.app;

import io.quorate.app.archive.ArchiveCommand;
import io.quorate.app.archive.SmallHeap;
import io.quorate.check.CheckCommand;
import io.quorate.cli.Program;
import io.quorate.cli.StandardOutput;
import io.quorate.client.connection.CommandThread;
import io.quorate.server.flags.LogOptions;
import io.quorate.server.flags.LogOutput;
import io.quorate.simulate.SimulateCommand;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// The entry point of all commands, which needs all jars. It starts a server by [ServerMain] and
/// the other commands by [QuorateCommand], because the annotations of all commands would double the
/// start time of a server.
public final class Main {
  /// The commands that need more than one thread for their connections.
  private static final List<String> MANY_CONNECTIONS =
      List.of("bench", "verify", "migrate", "demo", "console", "aot-cache");

  private Main() {}

  public static void main(String[] arguments) {
    // Scripts parse numbers, so their format does not depend on the locale.
    Locale.setDefault(Locale.ROOT);
    LogbackProvider.install();
    int exitCode =
        isCommand(ServerCommand.NAME, arguments)
            ? ServerMain.run(Arrays.asList(arguments).subList(1, arguments.length))
            : runTool(arguments);
    CommandThread.end();
    System.exit(exitCode);
  }

  private static boolean isCommand(String name, String[] arguments) {
    return arguments.length > 0 && arguments[0].equals(name);
  }

  static int runTool(String[] arguments) {
    // Tools log only warnings and errors. A server configures its log by flags. The checker has
    // nothing to log, and the log would take a sixth of its start.
    if (!isCommand(CheckCommand.NAME, arguments)) {
      LogbackSetup.configure(
          new LogOptions(LogOptions.Level.WARN, LogOptions.Format.CONSOLE, logOutputs(arguments)));
    }
    if (!MANY_CONNECTIONS.contains(EtcdctlSyntax.commandName(arguments))) {
      CommandThread.use();
    }
    if (EtcdctlSyntax.commandName(arguments).equals(ArchiveCommand.NAME)) {
      SmallHeap.keep();
    }
    return QuorateCommand.run(
        Program.named(System.getProperty("quorate.program", "")),
        StandardOutput.ofProcess(System.out.charset()),
        standardError(),
        arguments);
  }

  /// Simulated nodes log the faults that are injected into them, so their log is off.
  private static List<LogOutput> logOutputs(String[] arguments) {
    return isCommand(SimulateCommand.NAME, arguments)
        ? List.of()
        : List.of(new LogOutput.StandardError());
  }

  private static PrintWriter standardError() {
    return new PrintWriter(System.err, true, System.err.charset());
  }
}

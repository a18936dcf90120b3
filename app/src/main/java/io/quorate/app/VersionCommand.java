package io.quorate.app;

import io.quorate.cli.Subcommand;
import io.quorate.cli.process.Quorate;
import io.quorate.server.ServerCommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `quorate version`.
@Command(name = "version", header = "Shows the version, the compatible etcd version, and the JDK.")
final class VersionCommand extends Subcommand {
  @Option(names = "--json", description = "Print one line of JSON.")
  private boolean json;

  @Override
  public Integer call() {
    String text = json ? text("{\"quorate\":\"%s\",\"etcd\":\"%s\",\"jdk\":\"%s\"}") : text();
    text.lines().forEach(out()::println);
    return 0;
  }

  static String text() {
    return text("quorate %s%netcd    %s%njdk     %s%n");
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation would be a dependency
  private static String text(String format) {
    return format.formatted(
        Quorate.version(), ServerCommandLine.etcdVersion(), Runtime.version().toString());
  }
}

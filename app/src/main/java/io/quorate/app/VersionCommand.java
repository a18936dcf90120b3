package io.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.bytes.JsonText;
import io.quorate.cli.Subcommand;
import io.quorate.cli.process.Quorate;
import io.quorate.server.ServerCommandLine;
import io.quorate.server.flags.EtcdVersion;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `quorate version`.
@Command(name = "version", header = "Shows the version, the commit, etcd's version and the JDK.")
final class VersionCommand extends Subcommand {
  @Option(names = "--json", description = "Print one line of JSON.")
  private boolean json;

  @Override
  public Integer call() {
    if (program().isOfEtcd() && !json) {
      out().println(program().word() + " version: " + EtcdVersion.SERVER);
      out().println("API version: " + EtcdVersion.MINOR);
      return 0;
    }
    String text = json ? asJson() : text();
    text.lines().forEach(out()::println);
    return 0;
  }

  static String text() {
    return "quorate %s%ncommit  %s%netcd    %s%njdk     %s%n"
        .formatted(Quorate.version(), commit(), ServerCommandLine.etcdVersion(), Runtime.version());
  }

  private static String asJson() {
    return JsonText.object()
        .with("quorate", Quorate.version())
        .with("commit", commit())
        .with("etcd", ServerCommandLine.etcdVersion())
        .with("jdk", Runtime.version())
        .toString();
  }

  /// The script `src/build/write-commit` writes the resource. It belongs to this module, so that a
  /// new commit changes no other jar.
  private static String commit() {
    try (InputStream in = VersionCommand.class.getResourceAsStream("commit.txt")) {
      return in == null ? "unknown" : new String(in.readAllBytes(), UTF_8).strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

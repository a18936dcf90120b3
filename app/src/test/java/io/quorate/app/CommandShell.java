package io.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.bytes.system.Child;
import io.quorate.cli.StandardOutput;
import io.quorate.server.flags.FlagParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;

/// A shell whose commands `quorate` and `etcdctl` run in this process. That takes milliseconds,
/// where a new process would take a second.
///
/// `quorate server` only checks its flags, and a command that runs until a signal ends it returns
/// after a moment. Commands cannot read the standard input of the shell.
final class CommandShell implements AutoCloseable {
  private static final Set<String> ENDLESS =
      Set.of("watch", "events", "top", "elect", "keep-alive");
  private static final long MOMENT_MILLIS = 700;

  /// Sends its arguments, and receives the output and the exit code.
  private static final String FUNCTIONS =
      """
      quorate() {
        local output code
        exec 3<>/dev/tcp/127.0.0.1/%d
        printf '%%s\\0' $# "$@" >&3
        IFS= read -r -d '' output <&3
        read -r code <&3
        exec 3>&-
        printf %%s "$output"
        return "$code"
      }
      etcdctl() { quorate "$@"; }
      trap 'echo "FAILED: $BASH_COMMAND"' ERR
      """;

  private final Path folder;
  private final String endpoint;
  private final ServerSocket calls;

  /// @param folder the working directory of the shell
  /// @param endpoint the server that commands use by default
  CommandShell(Path folder, String endpoint) throws IOException {
    this.folder = folder;
    this.endpoint = endpoint;
    this.calls = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    Thread.ofVirtual().start(this::accept);
  }

  /// Runs a script, and returns what it has printed. After each command that fails, that is a line
  /// with FAILED.
  String run(String script) throws IOException, InterruptedException {
    return Child.of("bash", "-c", FUNCTIONS.formatted(calls.getLocalPort()) + script)
        .in(folder)
        .within(Duration.ofMinutes(1))
        .run()
        .output();
  }

  private void accept() {
    while (true) {
      try {
        Socket call = calls.accept();
        Thread.ofPlatform().daemon().start(() -> answer(call));
      } catch (IOException _) {
        return; // closed
      }
    }
  }

  private void answer(Socket call) {
    try (call;
        InputStream in = call.getInputStream();
        OutputStream out = call.getOutputStream()) {
      List<String> arguments = new ArrayList<>();
      for (int left = Integer.parseInt(word(in)); left > 0; left--) {
        arguments.add(word(in));
      }
      ByteArrayOutputStream printed = new ByteArrayOutputStream();
      int code = execute(arguments, printed);
      out.write(printed.toByteArray());
      out.write(("\0" + code + "\n").getBytes(UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Reads up to the next byte that is 0.
  private static String word(InputStream in) throws IOException {
    ByteArrayOutputStream word = new ByteArrayOutputStream();
    for (int next = in.read(); next > 0; next = in.read()) {
      word.write(next);
    }
    return word.toString(UTF_8);
  }

  private int execute(List<String> arguments, ByteArrayOutputStream printed) {
    if (arguments.getFirst().equals(ServerCommand.NAME)) {
      var _ = FlagParser.parse(arguments.subList(1, arguments.size()), Map.of());
      return 0;
    }
    String[] words = arguments.stream().map(this::located).toArray(String[]::new);
    CompletableFuture<Integer> code =
        CompletableFuture.supplyAsync(
            () ->
                QuorateCommand.run(
                    new StandardOutput(printed, UTF_8, () -> false),
                    new PrintWriter(printed, true, UTF_8),
                    atServer(words)),
            command -> Thread.ofPlatform().daemon().start(command));
    return arguments.stream().anyMatch(ENDLESS::contains)
        ? code.completeOnTimeout(0, MOMENT_MILLIS, TimeUnit.MILLISECONDS).join()
        : code.join();
  }

  /// This process has another working directory than the shell.
  private String located(String word) {
    return !word.isEmpty() && Files.exists(folder.resolve(word))
        ? folder.resolve(word).toString()
        : word;
  }

  private String[] atServer(String[] words) {
    CommandLine quorate = QuorateCommand.commandLine();
    ParseResult parsed = quorate.parseArgs(EtcdctlSyntax.adapt(quorate, words));
    while (parsed.hasSubcommand()) {
      parsed = parsed.subcommand();
    }
    return parsed.commandSpec().findOption("--endpoints") == null
            || parsed.hasMatchedOption("--endpoints")
        ? words
        : Stream.concat(Stream.of("--endpoints", endpoint), Stream.of(words))
            .toArray(String[]::new);
  }

  @Override
  public void close() throws IOException {
    calls.close();
  }
}

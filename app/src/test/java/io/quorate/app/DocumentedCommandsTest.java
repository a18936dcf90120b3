package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.EtcdServer;
import io.quorate.server.flags.FlagException;
import io.quorate.server.flags.FlagParser;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.Checkout;
import io.quorate.testsupport.SlowTest;
import io.quorate.testsupport.Young;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParameterException;

/// The commands in the documents exist, and those of the first pages work as printed.
@Young("the manual shows a new cluster")
class DocumentedCommandsTest {
  private static final Path ROOT = Checkout.ROOT;

  /// Beginnings of lines that are not run, with the reason.
  private static final Map<String, String> NOT_RUN =
      Map.ofEntries(
          Map.entry("mvn ", "a build"),
          Map.entry("tar ", "ArchiveProcessTest unpacks the archive"),
          Map.entry("quorate demo", "takes long; ClusterProcessTest kills a leader, too"),
          Map.entry("quorate console", "opens a browser, as in ConsoleBrowserTest"),
          Map.entry("quorate txn resolve", "needs an unfinished transaction"),
          Map.entry("quorate migrate", "EtcdMigrationProcessTest has two clusters"),
          Map.entry("quorate cert ", "DocumentedCertificatesTest runs it"),
          Map.entry("etcdctl --endpoints=https:", "TlsProcessTest uses certificates"));

  /// A command in the text that has all its arguments, and no names in their place.
  private static final String COMPLETE = "quorate [a-z]+ [^A-Z ]+ [^A-Z]+";

  /// What documents write for an argument of the reader.
  private static final Map<String, String> EXAMPLES = Map.of("ID", "1", "FILE", "/dev/null");

  private final CommandLine quorate = QuorateCommand.commandLine();

  @TempDir private Path folder;

  static List<Path> documents() throws IOException {
    try (Stream<Path> root = Files.list(ROOT);
        Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
      return Stream.concat(root, docs).filter(file -> file.toString().endsWith(".md")).toList();
    }
  }

  @ParameterizedTest
  @MethodSource("documents")
  void each_command_exists_with_its_options(Path document) throws IOException {
    assertThat(mistakes(DocumentedCommands.of(document))).isEmpty();
  }

  @Test
  void the_help_and_the_readme_begin_with_the_same_sentence() throws IOException {
    String sentence = quorate.getCommandSpec().usageMessage().description()[1];

    assertThat(Files.readString(ROOT.resolve("README.md")))
        .startsWithIgnoringCase("# Quorate\n\nQuorate is " + sentence);
  }

  @Test
  void a_wrong_command_or_option_is_found() {
    List<String> lines =
        List.of(
            "A=1 ./quorate gett a | wc",
            "docker exec q quorate get a --prefx   # all",
            "x=$(etcdctl member remov 1)",
            "quorate server --nam a ...",
            "echo quorate; quorate get 'a b' [--json]");
    assertThat(mistakes(new DocumentedCommands(lines, List.of("quorate get", "quorate gett"))))
        .hasSize(5);
  }

  private List<String> mistakes(DocumentedCommands printed) {
    Set<String> commands = quorate.getSubcommands().keySet();
    List<String> mistakes = new ArrayList<>();
    for (String line : printed.lines()) {
      for (List<String> call : DocumentedCommands.calls(line, commands)) {
        mistake(call, false).forEach(mistake -> mistakes.add(line + ": " + mistake));
      }
    }
    for (String phrase : printed.phrases()) {
      for (List<String> call : DocumentedCommands.calls(phrase, commands)) {
        mistake(call, true).forEach(mistake -> mistakes.add(phrase + ": " + mistake));
      }
    }
    return mistakes;
  }

  /// A server reads ZooKeeper's configuration with its flags.
  private String example(String word) {
    try {
      return word.endsWith("/zoo.cfg")
          ? Files.writeString(folder.resolve("zoo.cfg"), "clientPort=2181\n").toString()
          : EXAMPLES.getOrDefault(word, word);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// @param partial whether arguments may be missing
  private Stream<String> mistake(List<String> call, boolean partial) {
    List<String> words = call.stream().map(this::example).toList();
    try {
      if (!words.isEmpty() && words.getFirst().equals(ServerCommand.NAME)) {
        FlagParser.parse(words.subList(1, words.size()), Map.of());
      } else {
        quorate.parseArgs(EtcdctlSyntax.adapt(quorate, words.toArray(String[]::new)));
      }
      return Stream.of();
    } catch (MissingParameterException e) {
      return partial ? Stream.of() : Stream.of(e.getMessage());
    } catch (ParameterException | FlagException e) {
      return Stream.of(e.getMessage());
    }
  }

  @SlowTest
  @ParameterizedTest
  @ValueSource(
      strings = {
        "README.md",
        "docs/commands.md docs/keyspaces.md docs/watches.md docs/locks.md docs/reads.md docs/transactions.md docs/tls.md"
      })
  @Timeout(120)
  void the_commands_work_as_printed(String pages) throws Exception {
    List<Integer> ports = LocalCluster.freePorts(2);
    int port = ports.getFirst();
    String events = "127.0.0.1:" + ports.getLast();
    List<DocumentedCommands> all = new ArrayList<>();
    for (String page : pages.split(" ")) {
      all.add(DocumentedCommands.of(ROOT.resolve(page)));
    }
    List<String> script =
        Stream.concat(
                all.stream()
                    .flatMap(page -> page.lines().stream())
                    .map(line -> line.replace("./quorate", "quorate")),
                all.stream()
                    .flatMap(page -> page.phrases().stream())
                    .filter(phrase -> phrase.matches(COMPLETE)))
            .filter(line -> NOT_RUN.keySet().stream().noneMatch(line::startsWith))
            .filter(line -> !line.contains("--certs-dir")) // this server has no TLS
            .map(line ->
                line.replaceAll("(10\\.0\\.0\\.\\d|127\\.0\\.0\\.1):2379", "127.0.0.1:" + port))
            .map(line -> line.replace("127.0.0.1:2479", events))
            // The child of a lock would print to the channel between this JVM and Maven.
            .map(line -> line.replaceFirst("( lock .* )echo ", "$1true "))
            .toList();
    try (EtcdServer _ =
            LoneServer.start(
                folder.resolve("data"), port, "--listen-keyspace-urls=events=http://" + events);
        CommandShell shell = new CommandShell(folder, "127.0.0.1:" + port)) {
      String printed = shell.run(String.join("\n", script));
      assertThat(printed.lines().filter(line -> line.startsWith("FAILED"))).as(printed).isEmpty();
    }
  }
}

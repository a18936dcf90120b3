package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.system.Child;
import io.quorate.cli.Program;
import io.quorate.server.EtcdServer;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.SystemTest;
import io.quorate.testsupport.Young;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/// Scripts for etcdctl and etcdutl, through the links with these names.
@ResourceLock("System.in")
@Young("its commands name revisions")
class EtcdctlOptionsTest {
  private static final Pattern OPTION = Pattern.compile("(?m)^ +(?:(-\\w), )?(--[\\w-]+)(\\[?=)");

  @TempDir private static Path folder;
  private static EtcdServer server;
  private static String endpoint;
  private static Path backup;

  @BeforeAll
  static void start() {
    int port = LocalCluster.freePorts(1).getFirst();
    endpoint = "127.0.0.1:" + port;
    backup = folder.resolve("backup.db");
    server = LoneServer.start(folder.resolve("data"), port);
    Stream.of("put a 1", "put b 2", "put a 3", "put c 4", "del c")
        .forEach(line -> etcdctl(line).result());
    assertThat(etcdctl("--command-timeout=60s snapshot save " + backup).result())
        .isEqualToIgnoringNewLines("Snapshot saved at " + backup);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static CommandRun etcdctl(String line) {
    return CommandRun.of(Program.ETCDCTL, "--endpoints %s %s".formatted(endpoint, line));
  }

  @SystemTest
  @Test
  void each_option_in_the_help_of_etcdctl_is_accepted_or_refused_with_a_reason() throws Exception {
    Etcdctl.requireInstalled();
    CommandLine ours = QuorateCommand.commandLine().setCommandName("etcdctl");
    List<String> names =
        Etcdctl.run(endpoint, "--help")
            .lines()
            .filter(line -> line.matches("\\t[a-z].*\\t.*"))
            .map(line -> line.split("\\t", -1)[1].strip())
            .filter(name -> EtcdctlOptions.refusalOfCommand(name.split(" ", -1)[0]).isEmpty())
            .filter(name -> !name.equals("help"))
            .toList();
    assertThat(names).contains("get", "member add", "snapshot restore");

    for (String name : names) {
      Matcher option = OPTION.matcher(Etcdctl.run(endpoint, (name + " --help").split(" ", -1)));
      List<String> unknown = new ArrayList<>();
      int found = 0;
      for (; option.find(); found++) {
        String value = option.group(3).equals("=") ? " 1" : "";
        for (String word :
            Stream.of(option.group(1), option.group(2)).filter(Objects::nonNull).toList()) {
          if (EtcdctlOptions.refusal(word).isEmpty()
              && !isAccepted(ours, name + " " + word + value)) {
            unknown.add(word);
          }
        }
      }
      assertThat(found).as(name).isGreaterThan(15);
      assertThat(unknown).as(name).isEmpty();
    }
  }

  /// Whether the parser knows all words. Values need not be valid, and arguments may be missing.
  private static boolean isAccepted(CommandLine command, String line) {
    try {
      command.parseArgs(EtcdctlSyntax.adapt(command, line.split(" ", -1)));
      return true;
    } catch (ParameterException e) {
      return e.getCommandLine().getUnmatchedArguments().isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "-d example.com get a, name the members with --endpoints",
    "watch a --progress-notify, prints only changes",
    "check perf, quorate bench",
    "get a -w protobuf, expected simple"
  })
  void a_refusal_has_a_reason(String line, String reason) {
    CommandRun run = etcdctl(line);

    assertThat(run.code()).isEqualTo(64);
    assertThat(run.err()).contains(reason).hasLineCount(1);
  }

  @Test
  void options_of_newer_versions_work() {
    assertThat(etcdctl("--debug --max-recv-bytes 9999 get a z --min-mod-rev 4").result())
        .isEqualTo("a\n3\n");
    assertThat(etcdctl("get a z --max-mod-rev 3").result()).isEqualTo("b\n2\n");
    assertThat(etcdctl("get a z --min-create-rev 3").result()).isEqualTo("b\n2\n");
    assertThat(etcdctl("get a z --max-create-rev 2").result()).isEqualTo("a\n3\n");
    assertThat(etcdctl("get a z --stream").result()).isEqualTo("a\n3\nb\n2\n");
    assertThat(etcdctl("get a z --stream --rev 3 --limit 1").result()).isEqualTo("a\n1\n");
    assertThat(etcdctl("member list --consistency s").result()).contains("started");
    assertThat(etcdctl("endpoint --cluster health").result()).contains("is healthy");
  }

  @Test
  void the_version_is_that_of_etcdctl_3_6() {
    assertThat(etcdctl("version").result())
        .matches("etcdctl version: 3\\.6\\.\\d+\nAPI version: 3\\.6\n");
  }

  @Test
  void endpoints_keep_their_spelling_and_have_the_columns_of_etcdctl_3_6() {
    String port = endpoint.substring(endpoint.indexOf(':'));
    String status =
        etcdctl("endpoint status --endpoints=http://%s, --endpoints %s".formatted(endpoint, port))
            .result();

    assertThat(status.lines().map(line -> List.of(line.split(", ", -1))))
        .allSatisfy(cells -> assertThat(cells).hasSize(16).element(8).isEqualTo("true"))
        .map(cells -> cells.getFirst())
        .containsExactly(endpoint, "http://" + endpoint, port);
    assertThat(etcdctl("endpoint hashkv").result()).matches(endpoint + ", \\d+, 6\n");
    assertThat(etcdctl("defrag").result())
        .startsWith("Finished defragmenting etcd member[" + endpoint + "]. took ");
  }

  @Test
  void insecure_transport_false_requires_tls() {
    assertThat(etcdctl("--insecure-transport get b").result()).isEqualTo("b\n2\n");
    assertThat(etcdctl("--insecure-transport=false get b").err()).contains("has no TLS");
  }

  @SystemTest
  @ParameterizedTest
  @ValueSource(strings = {"simple", "table", "json", "fields"})
  void the_status_of_a_snapshot_is_that_of_etcdctl(String form) throws Exception {
    Etcdctl.requireInstalled();
    String line = "-w %s snapshot status %s".formatted(form, backup);

    assertThat(etcdctl(line).result().strip())
        .isEqualTo(Etcdctl.run(endpoint, line.split(" ", -1)));
  }

  @Test
  void etcdutl_counts_only_existing_keys_and_prints_the_storage_version() {
    assertThat(CommandRun.of(Program.ETCDUTL, "snapshot status -w json " + backup).result().strip())
        .matches("\\{.hash.:\\d+,.revision.:6,.totalKey.:2,.totalSize.:\\d+,.version.:..}");
  }

  @Test
  void the_status_checks_the_hash_of_a_file_that_has_one() throws IOException {
    byte[] bytes = Files.readAllBytes(backup);
    Path copy = Files.write(folder.resolve("db"), Arrays.copyOf(bytes, bytes.length - 32));
    bytes[bytes.length - 1] ^= 1;
    Path damaged = Files.write(folder.resolve("damaged.db"), bytes);

    assertThat(etcdctl("snapshot status " + copy).result())
        .isEqualTo(etcdctl("snapshot status " + backup).result());
    assertThat(etcdctl("snapshot status " + damaged).err()).contains("does not match its SHA-256");
  }

  @Test
  void a_restore_takes_the_options_of_etcdutl_and_ignores_those_for_connections() {
    Path restored = folder.resolve("restored");

    etcdctl(
            "--cacert missing.pem --data-dir %s snapshot restore %s --initial-memory-map-size 0 --bump-revision 1000 --mark-compacted"
                .formatted(restored, backup))
        .result();

    assertThat(restored).isNotEmptyDirectory();
  }

  @Test
  void without_a_data_directory_only_etcdutl_restores_to_its_default() throws Exception {
    Child etcdutl = Child.java("-Dquorate.program=etcdutl", Main.class.getName()).in(folder);

    assertThat(etcdutl.arguments("snapshot", "restore", "backup.db").runChecked())
        .contains("Start the server with --data-dir default.etcd");
    assertThat(folder.resolve("default.etcd")).isNotEmptyDirectory();
    assertThat(CommandRun.of("snapshot restore " + backup).err())
        .contains("Missing required option");
  }
}

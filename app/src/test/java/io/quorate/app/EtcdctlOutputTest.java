package io.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.StandardOutput;
import io.quorate.server.EtcdServer;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.SystemTest;
import io.quorate.testsupport.Young;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/// Commands for keys print what etcdctl prints. Each has a server of its own, so that both see the
/// same revisions.
@SystemTest
@ResourceLock("System.in")
@Young("its commands name revisions")
class EtcdctlOutputTest {
  private static final List<Integer> PORTS = LocalCluster.freePorts(2);

  @TempDir private static Path data;
  private static List<EtcdServer> servers = List.of();

  private final InputStream input = System.in;

  @BeforeAll
  static void start() {
    Etcdctl.requireInstalled();
    servers =
        PORTS.stream().map(port -> LoneServer.start(data.resolve(port.toString()), port)).toList();
  }

  @AfterAll
  static void stop() {
    servers.forEach(EtcdServer::close);
  }

  @AfterEach
  void restoreInput() {
    System.setIn(input);
  }

  @Test
  void puts_reads_and_deletions() throws Exception {
    for (String command :
        List.of(
            "put a 1",
            "put b 3 --prev-kv",
            "put a 2 --prev-kv",
            "put a 2 --prev-kv -w json",
            "put a 2 --prev-kv -w fields",
            "put a --ignore-value -w json",
            "put quoted \"\\\t\u0001\u007f\u00e9\u200b\ud83d\ude00",
            "get a",
            "get a z",
            "get q --from-key -w fields",
            "get --prefix=true -w json a",
            "get a --hex",
            "get a z --order=DESCEND",
            "get a z --sort-by=VERSION --order=descend --limit=1",
            "get a z --sort-by=VALUE",
            "get a z --sort-by=CREATE --order=DESCEND -w fields",
            "get a z --keys-only -w json",
            "get a z --rev=2",
            "get none z -w json",
            "get none z -w fields",
            "del none -w json",
            "del none -w fields",
            "del a --prev-kv",
            "del a",
            "del b --prev-kv -w json",
            "del quoted --prev-kv -w fields")) {
      assertSame("", command);
    }
  }

  @Test
  void transactions() throws Exception {
    String typed =
        """
        value("t") = "1"
        version("t") > "0"

        put t "two words" --prev-kv
        get t
        del 'old' --prev-kv

        put t 1
        del none

        """;
    for (String command : List.of("txn", "txn -w json", "txn -w fields", "txn -i", "txn")) {
      assertSame(typed, command);
    }
  }

  /// This version of etcdctl prints less than later ones, so more lines and fields are right.
  @Test
  void operation_of_a_cluster() throws Exception {
    for (String command :
        List.of(
            "member list",
            "endpoint status",
            "endpoint hashkv",
            "endpoint health",
            "alarm list",
            "lease grant 900",
            "lease list",
            "role add shop",
            "role grant-permission shop readwrite a z",
            "role grant-permission shop read b --prefix=true",
            "role grant-permission shop write c --from-key",
            "role get shop",
            "role list",
            "role revoke-permission shop b --prefix=true",
            "user add ann:secret",
            "user grant-role ann shop",
            "user get ann",
            "user list")) {
      String[] words = command.split(" ", -1);
      boolean reads = words[1].matches("list|get|status|hashkv|health");
      assertSubset(command);
      if (reads) {
        assertSubset(command + " -w json");
      }
      if (reads && !command.startsWith("user")) { // etcdctl has no fields for users
        assertSubset(command + " -w fields");
      }
    }
  }

  @Test
  void ids_of_members_are_hexadecimal_on_demand() throws Exception {
    String id = printed("", "member list").substring(0, 16).replaceFirst(",.*", "");
    assertThat(printed("", "member list -w json --hex"))
        .contains("\"member_id\":\"%s\"".formatted(id), "\"ID\":\"%s\"".formatted(id));
    assertThat(printed("", "member list -w fields --hex"))
        .contains("\"MemberID\" : " + id, "\"ID\" : " + id);
    assertThat(printed("", "get a z -w fields --hex")).contains("\"MemberID\" : " + id);
  }

  /// Checks that there is all that etcdctl prints.
  private static void assertSubset(String command) throws Exception {
    List<String> expected =
        parts(Etcdctl.runWith("", "127.0.0.1:" + PORTS.getFirst(), command.split(" ", -1)));
    expected.removeAll(List.of("\"Revision\" : 0", "\"Error\" : ", "\"Error\" :"));
    assertThat(parts(printed("", command))).as(command).containsAll(expected);
  }

  /// Lines, or the fields of JSON. What differs between two servers or calls is removed.
  private static List<String> parts(String printed) {
    String general =
        printed
            .replaceAll("127.0.0.1:\\d+", "ADDRESS")
            .replaceAll("\\b[0-9a-f]{12,16}\\b", "ID")
            .replaceAll("\\d{12,}", "ID")
            .replaceAll("[\\d.]+[m\u00b5n]?s\\b", "TIME");
    String separator = general.startsWith("{") || general.startsWith("[{") ? "[{}\\[\\],]+" : "\n";
    return new ArrayList<>(List.of(general.strip().split(separator, -1)));
  }

  private static void assertSame(String typed, String command) throws Exception {
    String[] words = command.split(" ", -1);
    String expected = Etcdctl.runWith(typed, "127.0.0.1:" + PORTS.getFirst(), words);
    assertThat(withoutIds(printed(typed, command)))
        .as(command)
        .isEqualTo(present(withoutIds(expected)));
  }

  private static String printed(String typed, String command) {
    System.setIn(new ByteArrayInputStream(typed.getBytes(UTF_8)));
    var out = new ByteArrayOutputStream();
    int code =
        QuorateCommand.run(
            new StandardOutput(out, UTF_8, () -> false),
            new PrintWriter(out, true, UTF_8),
            Stream.concat(
                    Stream.of("--endpoints", "127.0.0.1:" + PORTS.getLast()),
                    Stream.of(command.split(" ", -1)))
                .toArray(String[]::new));
    String printed = out.toString(UTF_8);
    assertThat(code).as(printed).isZero();
    return printed.strip();
  }

  /// etcdctl 3.4 has other names in JSON than the present version.
  private static String present(String printed) {
    return printed
        .replace("ResponsePut", "response_put")
        .replace("ResponseRange", "response_range")
        .replace("ResponseDeleteRange", "response_delete_range");
  }

  /// The servers have different ones.
  private static String withoutIds(String printed) {
    return printed.replaceAll("\\d{15,}", "ID");
  }
}

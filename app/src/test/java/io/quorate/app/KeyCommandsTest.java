package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.system.Child;
import io.quorate.cli.StandardOutput;
import io.quorate.cli.process.Quorate;
import io.quorate.server.EtcdServer;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.SystemTest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@ResourceLock("System.in")
class KeyCommandsTest {
  private static final int PORT = LocalCluster.freePorts(1).getFirst();

  /// Not UTF-8, and with bytes that a terminal would obey.
  private static final byte[] BINARY = {0, (byte) 0xff, '\n', 0x1b, '[', '2', 'J', '\r', '\n'};

  @TempDir private static Path data;
  private static EtcdServer server;

  @TempDir private Path folder;
  private final InputStream input = System.in;
  private final StringWriter err = new StringWriter();
  private boolean terminal;
  private byte[] out = {};

  @BeforeAll
  static void start() {
    server = LoneServer.start(data, PORT);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @AfterEach
  void clean() {
    System.setIn(input);
    run("del", "", "--prefix");
  }

  @Test
  void a_key_is_written_read_and_deleted() {
    assertThat(run("put", "k", "v")).isZero();
    assertThat(text()).isEqualTo("OK\n");
    assertThat(run("get", "k")).isZero();
    assertThat(text()).isEqualTo("k\nv\n");
    assertThat(run("del", "k")).isZero();
    assertThat(text()).isEqualTo("1\n");

    assertThat(run("get", "k")).isEqualTo(2);
    assertThat(text()).isEmpty();
    assertThat(err).hasToString("quorate: key 'k' does not exist\n");
    assertThat(run("del", "k")).isZero();
    assertThat(text()).isEqualTo("0\n");
  }

  @Test
  void a_key_is_changed_only_if_nobody_else_has_changed_it() {
    assertThat(run("put", "k", "first", "--if-revision", "0", "--json")).isZero();
    String revision = json().get("revision").asString();
    assertThat(run("put", "k", "new", "--if-revision", "0")).isOne();
    assertThat(err.toString()).contains("the key has changed in the meantime");

    assertThat(run("put", "k", "second", "--if-revision", revision)).isZero();
    assertThat(run("del", "k", "--if-revision", revision)).isOne();
    assertThat(run("get", "k", "--print-value-only")).isZero();
    assertThat(text()).isEqualTo("second");
    assertThat(run("del", "k", "--prefix", "--if-revision", revision)).isEqualTo(64);
  }

  @Test
  void a_range_is_a_prefix_or_begins_at_a_key_or_has_an_end() {
    for (String key : List.of("a", "b/1", "b/2", "c")) {
      run("put", key, "value of " + key);
    }
    assertThat(keys("b/", "--prefix")).containsExactly("b/1", "b/2");
    assertThat(keys("b/2", "--from-key")).containsExactly("b/2", "c");
    assertThat(keys("a", "b/2")).containsExactly("a", "b/1");
    assertThat(keys("", "--prefix", "--limit", "3")).containsExactly("a", "b/1", "b/2");
    assertThat(keys("d", "--prefix")).isEmpty();

    assertThat(run("get", "b", "--prefix", "--count-only")).isZero();
    assertThat(text()).isEqualTo("2\n");
    assertThat(run("get", "b", "--prefix", "--print-value-only")).isZero();
    assertThat(text()).isEqualTo("value of b/1\nvalue of b/2\n");
    assertThat(run("del", "b/", "--prefix")).isZero();
    assertThat(text()).isEqualTo("2\n");
  }

  @Test
  void an_old_revision_can_be_read() {
    run("put", "k", "old", "--json");
    String revision = json().get("revision").asString();
    run("put", "k", "new");

    assertThat(run("get", "k", "--rev", revision, "--consistency", "s")).isZero();
    assertThat(text()).isEqualTo("k\nold\n");
    assertThat(run("get", "k", "--rev", Long.toString(LoneServer.revisionAfter(1_000_000))))
        .isOne();
    assertThat(err.toString()).contains("required revision is a future revision");
  }

  @Test
  void commands_with_the_same_file_belong_to_one_session() throws IOException {
    Path file = folder.resolve("session");
    assertThat(run("put", "k", "v", "--session", file.toString())).isZero();
    String afterPut = Files.readString(file);
    assertThat(run("get", "k", "--session", file.toString(), "--consistency", "causal")).isZero();
    assertThat(text()).isEqualTo("k\nv\n");
    assertThat(Files.readString(file)).isNotEqualTo(afterPut);

    assertThat(run("get", "k", "--consistency", "causal")).isEqualTo(64);
    assertThat(err.toString()).contains("--consistency causal needs --session");
    Files.writeString(file, "something else");
    assertThat(run("get", "k", "--session", file.toString())).isEqualTo(64);
    assertThat(err.toString()).contains("does not hold the state of a session");
  }

  @Test
  void history_before_a_revision_is_discarded() {
    run("put", "k", "old", "--json");
    long old = json().get("revision").asLong();
    run("put", "k", "new");

    assertThat(run("compact", Long.toString(old + 1))).isZero();
    assertThat(text()).isEqualTo("compacted revision %d\n".formatted(old + 1));
    assertThat(run("get", "k", "--rev", Long.toString(old))).isOne();
    assertThat(run("get", "k", "--rev", Long.toString(old + 1))).isZero();
    assertThat(text()).isEqualTo("k\nnew\n");

    run("put", "k", "newer");
    assertThat(run("compaction", Long.toString(old + 2), "--physical", "--json")).isZero();
    assertThat(json().get("revision").asLong()).isEqualTo(old + 2);
    assertThat(json().get("compactRevision").asLong()).isEqualTo(old + 2);
  }

  @Test
  void a_revision_that_cannot_be_compacted_is_explained() {
    run("put", "k", "v", "--json");
    long latest = json().get("revision").asLong();
    assertThat(run("compact", Long.toString(latest + 7))).isOne();
    assertThat(err)
        .hasToString(
            "quorate: revision %d does not exist yet: the latest is %d\n"
                .formatted(latest + 7, latest));

    run("compact", Long.toString(latest));
    assertThat(run("compact", Long.toString(latest))).isOne();
    assertThat(err.toString())
        .endsWith(
            "quorate: revision %1$d has been compacted already; the latest is %1$d\n"
                .formatted(latest));
    assertThat(run("compact", "0")).isEqualTo(64);
    assertThat(run("compact")).isEqualTo(64);
  }

  @Test
  void a_value_has_the_same_bytes_in_files_and_pipes() throws IOException {
    Path file = Files.write(folder.resolve("value"), BINARY);
    assertThat(run("put", "from file", "--file", file.toString())).isZero();
    System.setIn(new ByteArrayInputStream(BINARY));
    assertThat(run("put", "from pipe")).isZero();

    for (String key : List.of("from file", "from pipe")) {
      assertThat(run("get", key, "--print-value-only")).isZero();
      assertThat(out).isEqualTo(BINARY);
    }
    terminal = true;
    assertThat(run("get", "from pipe", "--print-value-only")).isZero();
    assertThat(text()).isEqualTo("\\u0000\ufffd\\n\\u001b[2J\\r\\n\n");
  }

  @Test
  void json_has_the_exact_bytes_of_binary_keys_and_values() throws IOException {
    String key = Base64.getEncoder().encodeToString(BINARY);
    Path file = Files.write(folder.resolve("value"), BINARY);
    assertThat(run("put", key, "--key-base64", "--file", file.toString())).isZero();
    run("put", "text", "value");
    run("put", "binary", "--file", file.toString());

    assertThat(run("get", "", "--prefix", "--json")).isZero();
    assertThat(json().get("count").asInt()).isEqualTo(3);
    JsonNode binary = json().get("keys").get(0);
    assertThat(binary.get("keyBase64").asString()).isEqualTo(key);
    assertThat(binary.get("valueBase64").asString()).isEqualTo(key);
    JsonNode words = json().get("keys").get(2);
    assertThat(words.get("value").asString()).isEqualTo("value");
    assertThat(words.has("valueBase64")).isFalse();

    assertThat(run("txn", "run", "get", "default/binary", "get", "default/text", "--json"))
        .isZero();
    assertThat(json().get("reads").get(0).get("valueBase64").asString()).isEqualTo(key);
    assertThat(json().get("reads").get(1).has("valueBase64")).isFalse();

    assertThat(run("del", key, "--key-base64")).isZero();
    assertThat(text()).isEqualTo("1\n");
  }

  @Test
  void a_mistake_in_a_typed_transaction_is_named() {
    Map<String, String> mistakes =
        Map.of(
            "",
            "missing command: run, list or resolve",
            "value(\"k\") ~ 1",
            "'value(\"k\") ~ 1' is invalid: expected a condition such as mod(\"key\") > \"0\"",
            "mod(\"k\") = x",
            "'mod(\"k\") = x' is invalid: 'x' is not a number",
            "size(k) = 1",
            "expected value, version, create, mod or lease of a key",
            "\nput k 1 2",
            "'put k 1 2' is invalid: Unmatched argument",
            "\nadd k",
            "'add k' is invalid: expected get, put or del");
    mistakes.forEach((typed, message) -> {
      System.setIn(new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8)));
      assertThat(run("txn")).isEqualTo(64);
      assertThat(err.toString()).contains(message);
    });
  }

  @Test
  void arguments_that_java_cannot_decode_are_refused() {
    assertThat(run("put", "k", "caf\ufffd")).isEqualTo(64);
    assertThat(run("put", "caf\ufffd", "v")).isEqualTo(64);
    assertThat(err.toString()).contains("--file", "--key-base64");
  }

  @Test
  void a_keyspace_has_keys_of_its_own() {
    assertThat(run("put", "k", "v", "--keyspace", "none")).isOne();
    assertThat(err.toString()).contains("keyspace 'none' does not exist");
    assertThat(run("keyspace", "create", "orders")).isZero();
    assertThat(run("put", "k", "v", "--keyspace", "orders")).isZero();
    assertThat(run("get", "k")).isEqualTo(2);
    assertThat(run("get", "k", "--keyspace", "orders")).isZero();
  }

  @Test
  void the_first_reachable_member_is_used() {
    String endpoints = "127.0.0.1:1,127.0.0.1:" + PORT;
    assertThat(execute("put", "k", "v", "--endpoints", endpoints)).isZero();
    assertThat(execute("get", "k", "--endpoints", endpoints)).isZero();
    assertThat(text()).isEqualTo("k\nv\n");
    assertThat(execute("put", "k", "v", "--endpoints", "127.0.0.1:1")).isOne();
    assertThat(err.toString()).contains("no server listens there: start 'quorate server'");
    assertThat(execute("get", "k", "--endpoints", "https://127.0.0.1:" + PORT)).isOne();
    assertThat(err.toString()).contains("has no TLS: use http://");
    assertThat(execute("put", "k", "--file", data.toString())).isOne();
    assertThat(err.toString()).contains(data + " is a folder");
  }

  /// The kernel and the shell decide here, so these are processes.
  @SystemTest
  @Test
  void lost_output_is_an_error_and_unwanted_output_is_not() throws Exception {
    run("put", "k", "v");
    String get =
        "\"$@\" get k --endpoints 127.0.0.1:%d 2>'%s'; echo $? >'%s'"
            .formatted(PORT, folder.resolve("err"), folder.resolve("code"));
    shell("{ " + get + "; } >/dev/full");
    assertThat(folder.resolve("code")).hasContent("1");
    assertThat(Files.readString(folder.resolve("err")))
        .startsWith("quorate get: cannot write to standard output: ");
    shell("{ sleep 1; " + get + "; } | true");
    assertThat(folder.resolve("code")).hasContent("141");
    assertThat(folder.resolve("err")).isEmptyFile();
  }

  private static void shell(String script) throws IOException, InterruptedException {
    Child.of(Quorate.java(Main.class.getName())).under("sh", "-c", script, "sh").runChecked();
  }

  private List<String> keys(String... range) {
    List<String> arguments = new ArrayList<>(List.of("get", "--keys-only"));
    arguments.addAll(List.of(range));
    assertThat(run(arguments.toArray(String[]::new))).isZero();
    return text().lines().toList();
  }

  private JsonNode json() {
    return JsonMapper.shared().readTree(out);
  }

  private String text() {
    return new String(out, StandardCharsets.UTF_8);
  }

  private int run(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--endpoints", "127.0.0.1:" + PORT));
    return execute(all.toArray(String[]::new));
  }

  private int execute(String... arguments) {
    var bytes = new ByteArrayOutputStream();
    int code =
        QuorateCommand.run(
            new StandardOutput(bytes, StandardCharsets.UTF_8, () -> terminal),
            new PrintWriter(err, true),
            arguments);
    out = bytes.toByteArray();
    return code;
  }
}

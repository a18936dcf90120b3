package io.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.StandardOutput;
import io.quorate.server.EtcdServer;
import io.quorate.testkit.LocalCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SupportCommandTest {
  private static final String SECRET = "hunter2";

  @TempDir private Path folder;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  /// The key, the value, the passwords and the logs contain the secret.
  @Test
  void the_archive_has_no_secrets() throws IOException {
    int port = LocalCluster.freePorts(1).getFirst();
    Path log =
        Files.writeString(
            folder.resolve("server.log"),
            """
            {"msg":"slow request","key":"a\\"hunter2","range-end":"hunter2","status":"OK"}
            slow request method=KV/Range key=a",hunter2 range-end=hunter2 status=OK
            {"level":"WARN","message":"keyspace shop has lost values of the keys hunter2, a; write them again, then compact"}
            {"level":"WARN","message":"keyspace shop lacks values of the keys hunter2, a; write them again hunter2, and commands that need them wait; start the members c, which may have them, or remove them"}
            administrative change role=a key=hunter2 range_end=hunter2 result=success
            audit znode="/a hunter2" operation=create
            {"msg":"audit","znode":"/hunter2"}
            cannot reach http://ann:hunter2@10.0.0.1:2379/
            password=hunter2 and "password": "hunter2 b" and Authorization: Bearer hunter2
            quorate get k --password hunter2
            quorate get k --auth-jwt-token hunter2
            elected a leader
            """);
    Path archive = folder.resolve("support.zip");
    try (EtcdServer _ = LoneServer.start(folder.resolve("data"), port, "--bcrypt-cost=4")) {
      String at = "--endpoints=127.0.0.1:" + port;
      String user = "--user=root:" + SECRET;
      assertThat(run("put", SECRET, SECRET, at)).isZero();
      assertThat(run("user", "add", "root:" + SECRET, at)).isZero();
      assertThat(run("auth", "enable", at)).isZero();
      assertThat(run("get", SECRET, user, at)).isZero();
      String[] support = {
        "support", at, user, "--log", log.toString(), "--output", archive.toString()
      };
      assertThat(run(support)).as(out.toString(UTF_8)).isZero();
      assertThat(run(support)).as("an archive is not overwritten").isOne();
    }
    Map<String, String> files = unzipped(archive);
    assertThat(files.values()).noneMatch(text -> text.contains(SECRET));
    assertThat(files.get("contents.txt")).contains(files.keySet().stream().skip(1).toList());
    assertThat(files.get("status.txt")).contains("leader");
    assertThat(files.get("members.txt")).contains("started");
    assertThat(files.get("keyspaces.txt")).contains("default");
    assertThat(files.get("metrics-127.0.0.1-" + port + ".txt")).contains("etcd_server_has_leader");
    assertThat(files)
        .anySatisfy((name, text) -> {
          assertThat(name).endsWith("-server.log");
          assertThat(text).contains("elected a leader", "lost values of the keys (removed); write");
        });
  }

  @Test
  void metrics_of_a_server_with_tls_are_collected() throws IOException {
    int port = LocalCluster.freePorts(1).getFirst();
    String url = "https://127.0.0.1:" + port;
    Path data = folder.resolve("data");
    Path trusting = folder.resolve("trusting.zip");
    Path believing = folder.resolve("believing.zip");
    Path refusing = folder.resolve("refusing.zip");
    try (EtcdServer _ =
        LoneServer.start(
            data,
            port,
            "--listen-client-urls=" + url,
            "--advertise-client-urls=" + url,
            "--auto-tls")) {
      String at = "--endpoints=" + url;
      String authority = "--cacert=" + data.resolve("fixtures/client/cert.pem");
      assertThat(run("support", at, authority, "--output", trusting.toString())).isZero();
      assertThat(run("support", at, "--insecure-skip-tls-verify", "--output", believing.toString()))
          .isZero();
      assertThat(run("support", at, "--output", refusing.toString())).isZero();
    }
    String name = "metrics-https-127.0.0.1-" + port + ".txt";
    assertThat(unzipped(trusting).get(name)).contains("etcd_server_has_leader");
    assertThat(unzipped(believing).get(name)).contains("etcd_server_has_leader");
    assertThat(unzipped(refusing).get(name)).contains("was not signed by a trusted authority");
  }

  /// The folder looks like that of a process in `/proc`.
  @ParameterizedTest
  @ValueSource(strings = {"io.quorate.app.ServerMain", "io.quorate.app.Main server"})
  void settings_and_logs_of_a_server_are_found(String main) throws IOException {
    Path process = Files.createDirectories(folder.resolve("17/fd")).getParent();
    List<String> command =
        List.of(
            "/jdk/bin/java",
            "-Xmx2g",
            "-Dx=" + SECRET,
            main.replace(' ', '\0'),
            "--name=a",
            "--discovery-password",
            SECRET,
            "--log-outputs=stderr,n1.log");
    Files.writeString(process.resolve("cmdline"), String.join("\0", command) + "\0");
    Files.writeString(
        process.resolve("environ"), "OTHER=x\0ETCD_INITIAL_CLUSTER_TOKEN=" + SECRET + "\0");
    Files.createDirectory(process.resolve("cwd"));
    Path named = Files.createFile(process.resolve("cwd/n1.log"));
    Path redirected = Files.createFile(folder.resolve("errors"));
    Files.createSymbolicLink(process.resolve("fd/2"), redirected);

    LocalServer server = LocalServer.of(process).orElseThrow();
    assertThat(server.settings().lines())
        .containsExactlyInAnyOrder(
            "-Xmx2g",
            "--name=a",
            "--discovery-password=(removed)",
            "--initial-cluster-token=(removed)",
            "--log-outputs=stderr,n1.log");
    assertThat(server.logs()).containsExactly(named.toRealPath(), redirected.toRealPath());
    assertThat(LocalServer.of(folder)).isEmpty();

    Files.writeString(process.resolve("cmdline"), ("pgrep -f " + main + " ").replace(' ', '\0'));
    assertThat(LocalServer.of(process)).isEmpty();
  }

  private int run(String... arguments) {
    out.reset();
    return QuorateCommand.run(
        new StandardOutput(out, UTF_8, () -> false), new PrintWriter(out, true, UTF_8), arguments);
  }

  private static Map<String, String> unzipped(Path archive) throws IOException {
    Map<String, String> files = new LinkedHashMap<>();
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        files.put(entry.getName(), new String(zip.readAllBytes(), UTF_8));
      }
    }
    return files;
  }
}

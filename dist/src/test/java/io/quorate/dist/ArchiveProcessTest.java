package io.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.system.Child;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.ChildOutput;
import io.quorate.testsupport.Programs;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Installs the archive and uses it as `docs/install.md` describes.
@SystemTest
@EnabledOnOs(OS.LINUX)
class ArchiveProcessTest {
  private static final String SERVICE_USER = "nobody";
  private static final boolean ROOT = "root".equals(System.getProperty("user.name"));

  @TempDir private Path folder;

  private Path installation = Path.of("");

  /// Unpacks the archive below a folder with a space in its name, and links it from elsewhere.
  @BeforeEach
  void install() throws Exception {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    Path software = Files.createDirectory(folder.resolve("installed software"));
    String archive = System.getProperty("quorate.archive");
    run("tar", "xzf", archive, "-C", software.toString());
    installation = folder.resolve("quorate");
    try (Stream<Path> unpacked = Files.list(software)) {
      Files.createSymbolicLink(installation, unpacked.findFirst().orElseThrow());
    }
  }

  @Test
  void a_service_user_runs_the_server_from_files_of_root() throws Exception {
    List<String> installed = files();
    Path data = Files.createDirectory(folder.resolve("data"));
    if (ROOT) {
      run("chown", SERVICE_USER, data.toString());
    }
    List<Integer> ports = LocalCluster.freePorts(2);
    String client = "http://127.0.0.1:" + ports.getFirst();
    String peer = "http://127.0.0.1:" + ports.getLast();

    try (NotifySocket systemd = NotifySocket.open()) {
      Process server =
          asServiceUser("server")
              .variables(
                  Map.of(
                      "NOTIFY_SOCKET",
                      systemd.name(),
                      "ETCD_DATA_DIR",
                      data.resolve("default").toString(),
                      "ETCD_LISTEN_CLIENT_URLS",
                      client,
                      "ETCD_ADVERTISE_CLIENT_URLS",
                      client,
                      "ETCD_LISTEN_PEER_URLS",
                      peer,
                      "ETCD_INITIAL_ADVERTISE_PEER_URLS",
                      peer,
                      "ETCD_INITIAL_CLUSTER",
                      "default=" + peer))
              .start();
      ChildOutput.log(server.getInputStream());
      try {
        assertThat(systemd.next()).isEqualTo("READY=1");
        assertThat(Path.of("/proc/" + server.pid() + "/maps"))
            .as("memory of the server")
            .content()
            .contains("/lib/server.aot");
        assertThat(Path.of("/proc/" + server.pid() + "/cmdline"))
            .content()
            .contains("io.quorate.app.ServerMain");

        assertThat(output(asServiceUser("put", "--endpoints", client, "tea", "green")))
            .isEqualTo("OK\n");
        assertThat(output(asServiceUser("get", "--endpoints", client, "tea")))
            .isEqualTo("tea\ngreen\n");

        server.destroy(); // SIGTERM
        assertThat(systemd.next()).isEqualTo("STOPPING=1");
        assertThat(server.waitFor()).as("exit code").isZero();
      } finally {
        server.destroyForcibly().waitFor();
      }
    }
    assertThat(files()).isEqualTo(installed);
  }

  /// In this mode the JVM ends if it refuses its cache, as it does for another class path.
  @ParameterizedTest
  @CsvSource({"server, --version, server.aot", "put, --help, commands.aot"})
  void the_jvm_accepts_the_aot_caches(String command, String flag, String cache) throws Exception {
    Child strict =
        launcher(command, flag)
            .variable("QUORATE_JAVA_OPTS", "-XX:AOTMode=on -XX:+PrintFlagsFinal");
    assertThat(output(strict)).contains("/lib/" + cache);
  }

  @Test
  void a_copy_with_other_times_says_nothing_about_the_cache_that_it_cannot_use() throws Exception {
    String copied = "touch \"$0\"/lib/*.jar && \"$0\"/bin/quorate server --version 2>&1 >/dev/null";
    assertThat(run("sh", "-c", copied, installation.toString())).isEmpty();
  }

  /// With one processor, the JVM would choose a collector that stops the server. It refuses two.
  @ParameterizedTest
  @CsvSource({"-XX:ActiveProcessorCount=1, UseG1GC", "-XX:+UseSerialGC, UseSerialGC"})
  void the_server_uses_g1_unless_the_user_chooses_another_collector(String option, String used)
      throws Exception {
    Child command =
        launcher("server", "--version")
            .variable("QUORATE_JAVA_OPTS", option + " -XX:+PrintFlagsFinal");
    assertThat(output(command).lines())
        .filteredOn(line -> line.matches(" *bool Use(G1|Serial|Parallel|Z)GC +=.*true.*"))
        .singleElement()
        .asString()
        .contains(used);
  }

  @ParameterizedTest
  @CsvSource({"512m, 352321536", "2G, 1862270976"})
  void one_setting_limits_the_memory_of_a_server(String memory, String heapBytes) throws Exception {
    Child command =
        launcher("server", "--version")
            .variable("QUORATE_MEMORY", memory)
            .variable("QUORATE_JAVA_OPTS", "-XX:+PrintFlagsFinal");
    assertThat(output(command)).containsPattern(" MaxHeapSize += " + heapBytes);
  }

  @Test
  void a_link_named_etcd_is_the_server() throws Exception {
    Path launcher = installation.resolve("bin/quorate");
    Path link = Files.createSymbolicLink(folder.resolve("etcd"), launcher);
    assertThat(run(link.toString(), "--version")).startsWith("etcd Version: 3.");
  }

  @Test
  void the_manual_is_installed() {
    for (String page : List.of("README.md", "docs/README.md", "docs/internals/log.md")) {
      assertThat(installation.resolve(page)).isNotEmptyFile();
    }
  }

  @Test
  void the_links_of_the_manual_lead_to_installed_files() throws IOException {
    Pattern link = Pattern.compile("]\\((?!https?:)([^)#]+)");
    List<Path> targets = new ArrayList<>();
    try (Stream<Path> files = Files.walk(installation.toRealPath())) {
      for (Path page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
        link.matcher(Files.readString(page))
            .results()
            .forEach(found -> targets.add(page.resolveSibling(found.group(1))));
      }
    }

    assertThat(targets)
        .isNotEmpty()
        .filteredOn(Files::notExists)
        .as("files that archive.xml lacks")
        .isEmpty();
  }

  @Test
  void systemd_accepts_the_units() throws Exception {
    Programs.require(Path.of("/usr/bin/systemd-analyze"), "systemd");
    for (String name : List.of("quorate.service", "quorate-archiver.service")) {
      String unit = Files.readString(installation.resolve("systemd/" + name));
      Path adapted = folder.resolve(name);
      Files.writeString(adapted, unit.replace("/opt/quorate", installation.toString()));
      assertThat(run("systemd-analyze", "verify", adapted.toString())).isEmpty();
    }
  }

  /// The launcher with the environment that a service has.
  private Child asServiceUser(String... arguments) {
    Child service = launcher(arguments).withoutVariables(name -> !name.matches("PATH|JAVA_HOME"));
    return ROOT
        ? service.under("setpriv", "--reuid", SERVICE_USER, "--clear-groups", "--")
        : service;
  }

  private Child launcher(String... arguments) {
    return Child.of(installation.resolve("bin/quorate").toString()).arguments(arguments);
  }

  /// All files of the installation, with their sizes and times.
  private List<String> files() throws Exception {
    return run("find", "-H", installation.toString(), "-printf", "%p %s %T@\n").lines().toList();
  }

  private static String run(String... command) throws Exception {
    return output(Child.of(command));
  }

  /// The standard output of a command that must succeed.
  private static String output(Child command) throws IOException {
    return command.separateErrors().runChecked();
  }
}

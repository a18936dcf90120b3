package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.system.Child;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.QuorateServer;
import io.quorate.testsupport.CampaignTest;
import io.quorate.testsupport.Checkout;
import io.quorate.testsupport.NightlyTest;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The projects in the folder `projects` build, pass their tests and run with what this build
/// installs: the same jars and POMs, in a local repository that only this test uses.
@SystemTest
class ProjectsProcessTest {
  private static final Path ROOT = Checkout.ROOT;
  private static final Path PROJECTS = ROOT.resolve("examples/projects");

  @TempDir private Path folder;

  @Test
  @CampaignTest
  void the_example_projects_need_only_the_installed_artifacts() throws Exception {
    Path repository = Files.createDirectory(folder.resolve("repository"));
    shareLibraries(Path.of(System.getProperty("quorate.repository")), repository);
    install(repository.resolve("io/quorate"), System.getProperty("quorate.version"));
    run(PROJECTS, "", maven("--threads=2", "clean", "verify"));

    runCounters();
    runSeats();
    runShop();
    try (QuorateServer server = QuorateServer.start()) {
      runSwitches(server);
      runReports(server);
    }
  }

  private void runCounters() throws Exception {
    Path counters = PROJECTS.resolve("plain/target/counters-1.0.jar").toAbsolutePath();
    String address = "127.0.0.1:" + freePort();
    assertThat(
            run(
                folder,
                "tea\ntea\n",
                java(),
                "-Dfound=true",
                "-jar",
                counters.toString(),
                "1",
                address))
        .contains("tea: 1", "tea: 2");
  }

  private void runSeats() throws Exception {
    List<Integer> ports = LocalCluster.freePorts(2);
    try (RunningProgram seats =
        start(
            folder,
            java(),
            "-jar",
            jar("spring-boot", "seats"),
            "--server.port=" + ports.getFirst(),
            "--cluster.members=127.0.0.1:" + ports.getLast(),
            "--cluster.directory=seats",
            "--cluster.found=true")) {
      seats.awaitOutput("Started SeatsApplication");
      // The node may refuse requests until it has elected itself.
      var _ =
          LocalCluster.await(
              "a reservation",
              () ->
                  Optional.of(request("PUT", ports.getFirst(), "/seats/12C?guest=ada"))
                      .filter("ada"::equals));
    }
  }

  /// With the servers of its README.
  private void runShop() throws Exception {
    Path project = PROJECTS.resolve("transactions");
    try (RunningProgram servers = start(project, maven("exec:java"))) {
      servers.awaitOutput("The servers run");
      int port = LocalCluster.freePorts(1).getFirst();
      try (RunningProgram shop =
          start(project, java(), "-jar", jar("transactions", "shop"), "--server.port=" + port)) {
        shop.awaitOutput("Started ShopApplication");
        assertThat(request("POST", port, "/orders")).contains("\"money\":990", "\"books\":99");
      }
      servers.process().getOutputStream().close();
      assertThat(servers.process().waitFor(2, TimeUnit.MINUTES)).isTrue();
    }
  }

  private void runSwitches(QuorateServer server) throws Exception {
    String[] command = maven("exec:java", "-Dexec.args=" + server.uri() + " dark-mode");
    assertThat(run(PROJECTS.resolve("client"), "", command))
        .anyMatch(line -> line.contains("dark-mode is on"));
  }

  private void runReports(QuorateServer server) throws Exception {
    try (RunningProgram reports =
        start(
            folder,
            java(),
            "-jar",
            jar("spring-boot-3", "reports"),
            "--quorate.endpoints=" + server.uri())) {
      reports.awaitOutput("Started ReportsApplication");
      reports.awaitOutput("Wrote report term");
      assertThat(reports.process().waitFor(2, TimeUnit.SECONDS)).as("ended by itself").isFalse();
    }
    assertThat(server.client().leader(Bytes.utf8("leaders/reporter"))).isEmpty();
  }

  /// An application that imports it keeps its versions of JUnit, Netty and Jackson.
  @Test
  void the_bom_manages_our_libraries_and_no_others() throws IOException {
    String bom = Files.readString(ROOT.resolve("libraries/bom/target/flattened-pom.xml"));
    assertThat(
            Pattern.compile("<groupId>(.*)</groupId>")
                .matcher(
                    bom.substring(
                        bom.indexOf("<dependencyManagement>"),
                        bom.indexOf("</dependencyManagement>")))
                .results()
                .map(group -> group.group(1)))
        .hasSizeGreaterThan(20)
        .containsOnly("io.quorate");
    assertThat(bom).doesNotContain("<parent>");
  }

  /// Needs Gradle in `PATH`; conda-forge has it.
  @Test
  @NightlyTest
  void a_release_is_reproducible_and_has_all_that_the_projects_need() throws Exception {
    String version = "0.0.0-test";
    Path clone = folder.resolve("clone");
    run(folder, "", "git", "clone", "--quiet", ROOT.toUri().toString(), clone.toString());
    Path release = folder.resolve("first");
    Path again = folder.resolve("second");
    for (Path target : List.of(release, again)) {
      run(
          clone,
          "",
          clone.resolve(".ci/release").toString(),
          version,
          "https://example.com/q",
          target.toString());
    }
    assertThat(run(release, "", "sha256sum", "--check", "SHA256SUMS")).hasSize(3);
    run(folder, "", "tar", "xzf", release.resolve("quorate-" + version + ".tar.gz").toString());
    Path launcher = folder.resolve("quorate-" + version + "/bin/quorate");
    assertThat(run(folder, "", launcher.toString(), "version"))
        .contains(
            "quorate " + version, "commit  " + run(clone, "", "git", "rev-parse", "HEAD").get(0));
    assertThat(release.resolve("quorate-" + version + ".cdx.json"))
        .content()
        .contains("CycloneDX", "netty-handler")
        .doesNotContain("junit-jupiter");
    for (Path artifact : list(release.resolve("maven/io/quorate"))) {
      assertIsFitForMavenCentral(
          artifact.resolve(version).resolve(artifact.getFileName() + "-" + version));
      for (Path file : list(artifact.resolve(version))) {
        assertThat(again.resolve(release.relativize(file))).hasSameBinaryContentAs(file);
      }
    }

    Path repository = Files.createDirectory(folder.resolve("repository"));
    shareLibraries(Path.of(System.getProperty("quorate.repository")), repository);
    Files.move(release.resolve("maven/io/quorate"), repository.resolve("io/quorate"));
    Path projects = clone.resolve("examples/projects");
    try (Stream<Path> files = Files.walk(projects)) {
      for (Path file :
          files
              .filter(each -> each.endsWith("pom.xml") || each.endsWith("build.gradle.kts"))
              .toList()) {
        Files.writeString(
            file, Files.readString(file).replace(System.getProperty("quorate.version"), version));
      }
    }
    String local = "-Dmaven.repo.local=" + repository;
    run(
        projects,
        "",
        System.getProperty("quorate.maven"),
        "--batch-mode",
        "--quiet",
        local,
        "verify");
    run(
        projects.resolve("client"),
        "",
        "gradle",
        "--no-daemon",
        "--gradle-user-home=" + folder.resolve("gradle"),
        local,
        "test");
  }

  /// @param name of the files of an artifact, without their endings
  private static void assertIsFitForMavenCentral(Path name) throws IOException {
    String pom = Files.readString(Path.of(name + ".pom"));
    assertThat(pom)
        .contains(
            "<name>",
            "<description>",
            "<license>",
            "<developer>",
            "<connection>scm:git:https://example.com/q<")
        .doesNotContain("SNAPSHOT");
    List<String> endings =
        pom.contains("<packaging>pom<")
            ? List.of(".pom")
            : List.of(".pom", ".jar", "-sources.jar", "-javadoc.jar");
    for (String ending : endings) {
      Stream.of("", ".md5", ".sha1")
          .forEach(checksum -> assertThat(Path.of(name + ending + checksum)).isNotEmptyFile());
    }
  }

  @Test
  void a_module_builds_in_a_folder_with_a_space_and_a_letter_that_is_not_ascii() throws Exception {
    Path checkout = Files.createDirectory(folder.resolve("caf\u00e9 au lait"));
    Files.copy(ROOT.resolve("pom.xml"), checkout.resolve("pom.xml"));
    for (Path module : modules()) {
      Path copy = Files.createDirectories(checkout.resolve(ROOT.relativize(module)));
      Files.copy(module.resolve("pom.xml"), copy.resolve("pom.xml"));
    }
    Path sources = Path.of("core/bytes/src/main/java");
    Files.createDirectories(checkout.resolve(sources).getParent());
    Files.createSymbolicLink(checkout.resolve(sources), ROOT.resolve(sources).toAbsolutePath());

    run(
        checkout,
        "",
        System.getProperty("quorate.maven"),
        "--batch-mode",
        "--no-transfer-progress",
        "--quiet",
        "-Dmaven.repo.local=" + System.getProperty("quorate.repository"),
        "--projects=core/bytes",
        "-Dmaven.test.skip=true",
        "package");

    assertThat(list(checkout.resolve("core/bytes/target")).toString()).contains(".jar");
  }

  /// Links to the user's local repository, with the exception of Quorate. So the libraries of
  /// others are downloaded once and not for each build.
  private static void shareLibraries(Path users, Path own) throws IOException {
    Path io = Files.createDirectory(own.resolve("io"));
    link(users, own, "io");
    link(users.resolve("io"), io, "quorate");
  }

  /// JUnit warns about each link that it finds.
  @AfterEach
  void deleteLinks() throws IOException {
    try (Stream<Path> entries = Files.walk(folder)) {
      for (Path link : entries.filter(Files::isSymbolicLink).toList()) {
        Files.delete(link);
      }
    }
  }

  private static void link(Path from, Path to, String exception) throws IOException {
    for (Path each : list(from)) {
      String name = each.getFileName().toString();
      if (!name.equals(exception)) {
        Files.createSymbolicLink(to.resolve(name), each);
      }
    }
  }

  private static void install(Path repository, String version) throws IOException {
    for (Path module : modules()) {
      Path pom = module.resolve("target/flattened-pom.xml");
      if (Files.exists(pom)) {
        String artifact = "quorate-" + module.getFileName();
        String file = artifact + "-" + version;
        Path jar = module.resolve("target/" + file + ".jar");
        Path target = Files.createDirectories(repository.resolve(artifact).resolve(version));
        Files.copy(pom, target.resolve(file + ".pom"));
        if (Files.exists(jar)) {
          Files.copy(jar, target.resolve(file + ".jar"));
        }
      }
    }
  }

  private static List<Path> modules() throws IOException {
    return Pattern.compile("<module>(.*)</module>")
        .matcher(Files.readString(ROOT.resolve("pom.xml")))
        .results()
        .map(found -> ROOT.resolve(found.group(1)))
        .toList();
  }

  private static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.toList();
    }
  }

  /// Returns the lines of the output of a command that succeeds.
  private List<String> run(Path directory, String input, String... command) throws Exception {
    return child(directory, command)
        .input(input)
        .within(Duration.ofMinutes(15))
        .runChecked()
        .lines()
        .toList();
  }

  private RunningProgram start(Path directory, String... command) throws IOException {
    return RunningProgram.start(child(directory, command), folder);
  }

  private static Child child(Path directory, String... command) {
    return Child.of(command)
        .in(directory)
        .variable("JAVA_HOME", System.getProperty("java.home"))
        // Halves the processor time, because each of these programs ends soon.
        .variable("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
  }

  private String[] maven(String... arguments) {
    Stream<String> command =
        Stream.of(
            System.getProperty("quorate.maven"),
            "--batch-mode",
            "--no-transfer-progress",
            "--quiet",
            "-Dmaven.repo.local=" + folder.resolve("repository"));
    return Stream.concat(command, Stream.of(arguments)).toArray(String[]::new);
  }

  private static String jar(String project, String name) {
    return PROJECTS.resolve(project + "/target/" + name + "-1.0.jar").toAbsolutePath().toString();
  }

  private static String request(String method, int port, String path) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .timeout(Duration.ofMinutes(1))
            .build();
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join().body();
    }
  }

  private static String java() {
    return Path.of(System.getProperty("java.home"), "bin", "java").toString();
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0)) {
      return socket.getLocalPort();
    }
  }
}

package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.system.Child;
import io.quorate.cli.process.Quorate;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The log of a server. Scripts wait for some of its lines.
@SystemTest
class ServerLogProcessTest {
  private static final List<String> READY =
      List.of(
          "published local member to cluster through raft",
          "ready to serve client requests",
          "enabled capabilities for version");

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"env", "nohup"})
  void a_server_logs_its_start_and_stop_as_json_and_opens_a_renamed_file_again(String starter)
      throws Exception {
    List<Integer> ports = LocalCluster.freePorts(2);
    Path errors = folder.resolve("stderr");
    Path log = folder.resolve("log");
    Process server =
        server(ports.getFirst(), ports.getLast(), errors, "--log-outputs=stderr," + log)
            .under(starter)
            .start();
    try {
      List<String> lines =
          LocalCluster.await(
              "the server to say that it is ready",
              () -> Optional.of(lines(errors)).filter(ServerLogProcessTest::ready));

      assertThat(lines)
          .allSatisfy(line -> assertThat(line).startsWith("{\"level\":\"").endsWith("}"));
      assertThat(lines).anySatisfy(line -> assertThat(line).contains("\"msg\":\"ready to serve"));
      assertThat(lines)
          .anySatisfy(line ->
              assertThat(line)
                  .contains("\"msg\":\"leader elected\",\"group\":2,")
                  .contains("\"groupName\":\"keyspace default\",\"leader\":\""));

      Path renamed = Files.move(log, folder.resolve("log.1"));
      Child.signal(server, "HUP");
      LocalCluster.await(
          "the server to open its log file again",
          () -> Optional.of(log).filter(Files::exists).filter(file -> !lines(file).isEmpty()));

      server.destroy();
      assertThat(server.waitFor()).as("exit code after SIGTERM").isZero();
      assertThat(lines(errors).getLast()).contains("\"msg\":\"server stopped\"");
      assertThat(Stream.concat(lines(renamed).stream(), lines(log).stream()))
          .as("lines of both files")
          .isEqualTo(lines(errors));
    } finally {
      server.destroyForcibly().waitFor();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"clients", "peers"})
  void a_server_whose_port_is_in_use_logs_only_this_error(String users) throws Exception {
    Path errors = folder.resolve("stderr");
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      int busy = other.getLocalPort();
      int free = LocalCluster.freePorts(1).getFirst();
      Process server =
          (users.equals("clients") ? server(busy, free, errors) : server(free, busy, errors))
              .start();
      try {
        assertThat(server.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(server.exitValue()).isOne();
      } finally {
        server.destroyForcibly().waitFor();
      }
      assertThat(lines(errors))
          .filteredOn(line -> line.contains("\"level\":\"error\""))
          .singleElement(InstanceOfAssertFactories.STRING)
          .contains("cannot listen for " + users, "127.0.0.1:" + busy)
          .endsWith(
              "Address already in use (stop the process that uses this port, or choose another"
                  + " port)\"}");
      assertThat(folder.resolve("data"))
          .as("data for which the next start would ignore the flags of the cluster")
          .doesNotExist();
    }
  }

  @Test
  void a_server_whose_standard_error_is_a_full_pipe_starts_logs_to_its_file_and_stops()
      throws Exception {
    List<Integer> ports = LocalCluster.freePorts(2);
    Path log = Files.createFile(folder.resolve("log"));
    Process server = withFullPipe(ports.getFirst(), ports.getLast(), log);
    try {
      LocalCluster.await(
          "the server to say that it is ready",
          () -> Optional.of(lines(log)).filter(ServerLogProcessTest::ready));

      server.destroy();

      assertThat(server.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(server.exitValue()).isZero();
      assertThat(lines(log).getLast()).contains("server stopped");
    } finally {
      server.destroyForcibly().waitFor();
    }
  }

  @Test
  void a_server_that_cannot_start_ends_although_its_standard_error_is_a_full_pipe()
      throws Exception {
    Path log = folder.resolve("log");
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Process server =
          withFullPipe(other.getLocalPort(), LocalCluster.freePorts(1).getFirst(), log);
      try {
        assertThat(server.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(server.exitValue()).isOne();
        assertThat(lines(log)).anyMatch(line -> line.contains("cannot start the server"));
      } finally {
        server.destroyForcibly().waitFor();
      }
    }
  }

  /// `dd` ends when the pipe takes no more.
  private Process withFullPipe(int clientPort, int peerPort, Path log) throws IOException {
    String script =
        """
        mkfifo "$0" && exec 3<>"$0" || exit 2
        dd if=/dev/zero of="$0" oflag=nonblock
        exec "$@" 2>&3
        """;
    return server(clientPort, peerPort, folder.resolve("stderr"), "--log-outputs=stderr," + log)
        .under("sh", "-c", script, folder.resolve("pipe").toString())
        .start();
  }

  private Child server(int clientPort, int peerPort, Path errors, String... more) {
    String client = "http://127.0.0.1:" + clientPort;
    String peer = "http://127.0.0.1:" + peerPort;
    List<String> arguments = new ArrayList<>(List.of(more));
    arguments.addAll(
        List.of(
            "--data-dir=" + folder.resolve("data"),
            "--listen-client-urls=" + client,
            "--advertise-client-urls=" + client,
            "--listen-peer-urls=" + peer,
            "--initial-advertise-peer-urls=" + peer,
            "--initial-cluster=default=" + peer));
    arguments.addFirst(ServerCommand.NAME);
    return Quorate.process(Quorate.command(arguments)).errorsTo(errors).outputTo(Redirect.DISCARD);
  }

  private static boolean ready(List<String> lines) {
    return READY.stream().allMatch(words -> lines.stream().anyMatch(line -> line.contains(words)));
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

package io.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.bytes.system.Child;
import io.quorate.cli.process.Quorate;
import io.quorate.testkit.LocalCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/// Processes of the real ZooKeeper, with the timing of its sample configuration.
final class ZooKeeperEnsemble implements AutoCloseable {
  private final Path folder;
  private final List<Integer> ports;
  private final List<Process> processes = new ArrayList<>();

  /// @param ports for clients, one for each server
  ZooKeeperEnsemble(Path folder, List<Integer> ports) throws IOException {
    this.folder = folder;
    this.ports = ports;
    List<Integer> peers = LocalCluster.freePorts(2 * ports.size());
    StringBuilder servers = new StringBuilder();
    for (int i = 0; i < ports.size(); i++) {
      servers.append(
          "server.%d=127.0.0.1:%d:%d%n".formatted(i + 1, peers.get(2 * i), peers.get(2 * i + 1)));
    }
    for (int i = 0; i < ports.size(); i++) {
      Files.writeString(Files.createDirectories(data(i)).resolve("myid"), "" + (i + 1));
      Files.writeString(
          config(i),
          """
          tickTime=2000
          initLimit=10
          syncLimit=5
          admin.enableServer=false
          dataDir=%s
          dataLogDir=%s
          clientPortAddress=127.0.0.1
          clientPort=%d
          %s
          """
              .formatted(data(i), logs(i), ports.get(i), servers));
    }
  }

  Path data(int server) {
    return folder.resolve("data" + server);
  }

  Path logs(int server) {
    return folder.resolve("logs" + server);
  }

  Path config(int server) {
    return folder.resolve("zoo%d.cfg".formatted(server));
  }

  void start() throws IOException {
    for (int i = 0; i < ports.size(); i++) {
      List<String> command = Quorate.java(QuorumPeerMain.class.getName());
      command.add(config(i).toString());
      processes.add(Child.of(command).log(folder.resolve("zookeeper%d.out".formatted(i))).start());
    }
    for (int port : ports) {
      LocalCluster.await(
          "ZooKeeper", () -> Optional.of(status(port)).filter(text -> text.contains("Mode:")));
    }
  }

  /// Stops the leader last, and returns its number.
  int stop() {
    int leader =
        LocalCluster.await(
            "ZooKeeper's leader",
            () ->
                IntStream.range(0, ports.size())
                    .boxed()
                    .filter(i -> status(ports.get(i)).matches("(?s).*Mode: (leader|standalone).*"))
                    .findFirst());
    processes.add(processes.remove(leader));
    close();
    return leader;
  }

  private static String status(int port) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(5_000);
      socket.getOutputStream().write("srvr".getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    } catch (IOException _) {
      return "";
    }
  }

  @Override
  public void close() {
    for (Process each : processes) {
      each.destroy();
      each.onExit().join();
    }
    processes.clear();
  }
}

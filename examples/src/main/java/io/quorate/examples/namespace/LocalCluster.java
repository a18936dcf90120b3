package io.quorate.examples.namespace;

import io.quorate.net.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Three masters and three chunk servers on this machine, each a process.
final class LocalCluster implements AutoCloseable {
  static final int SIZE = 3;

  private final Path folder;
  private final List<HostPort> masters;
  private final List<HostPort> masterPeers;
  private final List<HostPort> chunkServers;
  private final List<Process> masterProcesses = new ArrayList<>();
  private final List<Process> chunkServerProcesses = new ArrayList<>();

  /// @param ports nine that are free
  LocalCluster(Path folder, List<Integer> ports) throws IOException {
    List<HostPort> addresses = ports.stream().map(port -> new HostPort("127.0.0.1", port)).toList();
    this.folder = folder;
    this.masters = addresses.subList(0, SIZE);
    this.masterPeers = addresses.subList(SIZE, 2 * SIZE);
    this.chunkServers = addresses.subList(2 * SIZE, 3 * SIZE);
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    // All directories are on this machine, so it can tell that no master has data.
    boolean isNew =
        IntStream.range(0, SIZE).noneMatch(i -> Files.exists(folder.resolve("master" + i)));
    for (int i = 0; i < SIZE; i++) {
      masterProcesses.add(
          start(
              "master",
              i,
              join(masterPeers),
              masters.get(i).toString(),
              isNew ? "found" : "reopen"));
      chunkServerProcesses.add(start("chunks", i, chunkServers.get(i).toString(), join(masters)));
    }
  }

  private static String join(List<HostPort> addresses) {
    return addresses.stream().map(HostPort::toString).collect(Collectors.joining(","));
  }

  private Process start(String kind, int number, String... arguments) throws IOException {
    List<String> java =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Xmx256m",
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            System.getProperty("java.class.path"),
            NamespaceDemo.class.getName(),
            kind,
            folder.resolve(kind + number).toString(),
            String.valueOf(number));
    return new ProcessBuilder(Stream.concat(java.stream(), Stream.of(arguments)).toList())
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve(kind + number + ".log").toFile())
        .start();
  }

  List<HostPort> masters() {
    return masters;
  }

  Process master(int number) {
    return masterProcesses.get(number);
  }

  Process chunkServer(int number) {
    return chunkServerProcesses.get(number);
  }

  /// Waits until all processes have ended.
  void waitFor() throws InterruptedException {
    for (Process each :
        Stream.concat(masterProcesses.stream(), chunkServerProcesses.stream()).toList()) {
      each.waitFor();
    }
  }

  @Override
  public String toString() {
    return "masters: processes %s\nchunk servers: processes %s"
        .formatted(ids(masterProcesses), ids(chunkServerProcesses));
  }

  private static String ids(List<Process> processes) {
    return processes.stream()
        .map(process -> String.valueOf(process.pid()))
        .collect(Collectors.joining(", "));
  }

  @Override
  public void close() {
    masterProcesses.forEach(Process::destroyForcibly);
    chunkServerProcesses.forEach(Process::destroyForcibly);
  }
}

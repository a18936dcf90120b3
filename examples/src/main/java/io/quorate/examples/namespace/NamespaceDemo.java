package io.quorate.examples.namespace;

import io.quorate.bytes.Bytes;
import io.quorate.net.HostPort;
import io.quorate.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// The file system from the command line:
///
/// ```text
/// start DIRECTORY       starts three masters and three chunk servers, until this process ends
/// mkdir PATH
/// append PATH           appends the standard input to a file, which need not exist
/// cat PATH
/// ls PATH
/// rm PATH
/// ```
public final class NamespaceDemo {
  private static final int FIRST_PORT = 7101;
  private static final int CHUNK_BYTES = 1 << 20;

  private NamespaceDemo() {}

  public static void main(String[] arguments) throws Exception {
    switch (arguments.length < 2 ? "" : arguments[0]) {
      case "master" -> master(arguments);
      case "chunks" -> chunkServer(arguments);
      case "start" -> {
        Path folder = Files.createDirectories(Path.of(arguments[1]));
        try (LocalCluster cluster = new LocalCluster(folder, ports())) {
          System.out.println(cluster + "\nKill any of them.");
          cluster.waitFor();
        }
      }
      default -> client(arguments);
    }
  }

  private static List<Integer> ports() {
    return IntStream.range(FIRST_PORT, FIRST_PORT + 3 * LocalCluster.SIZE).boxed().toList();
  }

  /// `master DIRECTORY NUMBER MASTERS ADDRESS found|reopen`, where clients use the address.
  private static void master(String[] arguments) throws IOException {
    List<HostPort> addresses = addresses(arguments[3]);
    Map<NodeId, HostPort> masters = new TreeMap<>();
    addresses.forEach(address -> masters.put(new NodeId(masters.size() + 1), address));
    NodeId self = new NodeId(Long.parseLong(arguments[2]) + 1);
    Path folder = Path.of(arguments[1]);
    try (Master master =
        new Master(
            folder, self, masters, HostPort.parse(arguments[4]), arguments[5].equals("found"))) {
      master.failure().join();
    }
  }

  /// `chunks DIRECTORY NUMBER ADDRESS MASTERS`
  private static void chunkServer(String[] arguments) throws Exception {
    HostPort address = HostPort.parse(arguments[3]);
    try (ChunkServer server =
        new ChunkServer(Path.of(arguments[1]), address, addresses(arguments[4]))) {
      while (true) {
        try {
          server.work();
        } catch (IOException e) {
          System.err.println(e);
        }
        Thread.sleep(1000);
      }
    }
  }

  private static List<HostPort> addresses(String text) {
    return Arrays.stream(text.split(",", -1)).map(HostPort::parse).toList();
  }

  private static void client(String[] arguments) throws IOException {
    if (arguments.length != 2) {
      System.err.println(
          "usage: start DIRECTORY | mkdir PATH | append PATH | cat PATH | ls PATH | rm PATH");
      System.exit(2);
    }
    String path = arguments[1];
    FileClient files =
        new FileClient(
            ports().subList(0, LocalCluster.SIZE).stream()
                .map(port -> new HostPort("127.0.0.1", port))
                .toList());
    try {
      switch (arguments[0]) {
        case "mkdir" -> files.makeDirectory(path);
        case "append" -> append(files, path);
        case "cat" -> files.read(path, System.out);
        case "ls" -> files.list(path).forEach(System.out::println);
        case "rm" -> files.delete(path);
        default -> throw new IOException("unknown command " + arguments[0]);
      }
    } catch (IOException | IllegalArgumentException e) {
      System.err.println(path + ": " + e.getMessage());
      System.exit(1);
    }
    System.out.flush();
  }

  private static void append(FileClient files, String path) throws IOException {
    try (Appender file = files.open(path)) {
      byte[] next = System.in.readNBytes(CHUNK_BYTES);
      while (next.length > 0) {
        file.append(Bytes.wrap(next));
        next = System.in.readNBytes(CHUNK_BYTES);
      }
    }
  }
}

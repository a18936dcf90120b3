package io.quorate.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds the process that has made a connection on this machine, as Linux shows it.
final class SocketOwner {
  /// The connections by IPv4, and those of programs that use IPv6 for both.
  private static final List<Path> TABLES =
      List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));

  private static final int LOCAL = 1;
  private static final int REMOTE = 2;
  private static final int INODE = 9;

  private SocketOwner() {}

  /// Whether this system shows it.
  static boolean isAvailable() {
    return Files.isReadable(TABLES.get(0));
  }

  /// Whether a process has the socket that connects two ports.
  ///
  /// @param local the port of the socket itself
  static boolean isOwner(long pid, int local, int remote) throws IOException {
    Optional<String> inode = inode(local, remote);
    if (inode.isEmpty()) {
      return false;
    }
    Path socket = Path.of("socket:[%s]".formatted(inode.get()));
    try (Stream<Path> files = Files.list(Path.of("/proc", String.valueOf(pid), "fd"))) {
      return files.anyMatch(file -> pointsTo(file, socket));
    }
  }

  private static boolean pointsTo(Path link, Path target) {
    try {
      return Files.readSymbolicLink(link).equals(target);
    } catch (IOException e) {
      return false; // The process has just closed the file.
    }
  }

  private static Optional<String> inode(int local, int remote) throws IOException {
    for (Path table : TABLES) {
      if (Files.isReadable(table)) {
        for (String line : Files.readAllLines(table)) {
          String[] fields = line.strip().split("\\s+", -1);
          if (isPort(fields[LOCAL], local) && isPort(fields[REMOTE], remote)) {
            return Optional.of(fields[INODE]);
          }
        }
      }
    }
    return Optional.empty();
  }

  /// @param address such as `0100007F:1F90`
  private static boolean isPort(String address, int port) {
    return address.endsWith(":%04X".formatted(port));
  }
}

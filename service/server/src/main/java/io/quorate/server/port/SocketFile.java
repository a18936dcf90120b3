package io.quorate.server.port;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/// The file of a Unix socket. It exists while a process listens, and remains if the process is
/// killed.
final class SocketFile {
  // <sys/stat.h>
  private static final int FILE_TYPE = 0170000;
  private static final int SOCKET = 0140000;

  private SocketFile() {}

  /// Deletes the file if a killed server has left it, since nobody can listen on an existing file.
  ///
  /// @throws IOException if the file is something else
  static void deleteStale(Path file) throws IOException {
    if (!Files.exists(file, NOFOLLOW_LINKS)) {
      return;
    }
    if (((int) Files.getAttribute(file, "unix:mode", NOFOLLOW_LINKS) & FILE_TYPE) != SOCKET) {
      throw new IOException("the file exists and is not a socket");
    }
    String owner = Files.getOwner(file, NOFOLLOW_LINKS).getName();
    if (ProcessHandle.current().info().user().filter(user -> !user.equals(owner)).isPresent()) {
      throw new IOException("the file exists and belongs to user " + owner);
    }
    if (hasListener(file)) {
      throw new IOException("another process listens there");
    }
    Files.delete(file);
  }

  private static boolean hasListener(Path file) throws IOException {
    try (SocketChannel client = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      client.configureBlocking(false); // a listener with a full queue would block
      var _ = client.connect(UnixDomainSocketAddress.of(file));
      return true;
    } catch (ConnectException _) {
      return false;
    }
  }
}

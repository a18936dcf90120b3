package io.quorate.server.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SocketFileTest {
  @TempDir private Path folder;

  @Test
  void only_an_abandoned_socket_is_replaced() throws IOException {
    Path document = Files.writeString(folder.resolve("document"), "text");
    assertThatThrownBy(() -> SocketFile.deleteStale(document))
        .hasMessage("the file exists and is not a socket");
    assertThat(document).hasContent("text");
    Path busy = folder.resolve("busy");
    try (ServerSocketChannel other = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      other.bind(UnixDomainSocketAddress.of(busy));
      assertThatThrownBy(() -> SocketFile.deleteStale(busy))
          .hasMessage("another process listens there");
    }
    assertThat(busy).exists();
    SocketFile.deleteStale(busy);
    assertThat(busy).doesNotExist();
    SocketFile.deleteStale(busy);
  }
}

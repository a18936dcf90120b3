package io.quorate.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.system.Child;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class SocketOwnerTest {
  @Test
  void the_process_that_has_made_a_connection_is_found() throws IOException {
    Process other = Child.of("sleep", "60").start();
    try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket dialer = new Socket(InetAddress.getLoopbackAddress(), port.getLocalPort())) {
      int from = dialer.getLocalPort();
      int to = port.getLocalPort();

      assertThat(SocketOwner.isOwner(ProcessHandle.current().pid(), from, to)).isTrue();
      assertThat(SocketOwner.isOwner(other.pid(), from, to)).isFalse();
    } finally {
      other.destroy();
    }
  }
}

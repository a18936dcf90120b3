package io.quorate.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// Elsewhere a port cannot be reserved while its server runs.
@EnabledOnOs(OS.LINUX)
class FreePortsTest {
  @Test
  void no_other_process_gets_a_port_while_its_server_is_down() throws Exception {
    int port = LocalCluster.freePorts(1).get(0);

    assertThat(ReservedPort.of(port)).isEmpty();
    for (int start = 1; start <= 2; start++) {
      try (ServerSocket server = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        assertThat(server.isBound()).isTrue();
      }
      assertThat(ReservedPort.of(port)).isEmpty();
    }
  }
}

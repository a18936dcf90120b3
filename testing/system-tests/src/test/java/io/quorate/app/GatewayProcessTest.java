package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.process.Quorate;
import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.SystemTest;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

@SystemTest
class GatewayProcessTest {
  @Test
  void a_gateway_forwards_connections_until_it_receives_a_signal() throws Exception {
    int port = LocalCluster.freePorts(1).getFirst();
    try (ServerSocket member = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      member.setSoTimeout(10_000);
      Process gateway =
          Quorate.process(
                  Quorate.command(
                      List.of(
                          "gateway",
                          "start",
                          "--listen-addr=127.0.0.1:" + port,
                          "--endpoints=http://127.0.0.1:" + member.getLocalPort())))
              .separateErrors()
              .start();
      try (BufferedReader log = gateway.errorReader()) {
        assertThat(log.readLine()).contains("forwarding connections from 127.0.0.1:" + port);
        forward(port, member);
        gateway.destroy();
        assertThat(gateway.waitFor(20, TimeUnit.SECONDS)).isTrue();
        assertThat(gateway.exitValue()).isZero();
      } finally {
        gateway.destroyForcibly().waitFor();
      }
    }
  }

  private static void forward(int port, ServerSocket member) throws IOException {
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), port);
        Socket accepted = member.accept()) {
      client.getOutputStream().write(7);
      assertThat(accepted.getInputStream().read()).isEqualTo(7);
    }
  }
}

package io.quorate.server.port.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.net.HostPort;
import io.quorate.testsupport.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Each test plays the clients and the members of a gateway.
class GatewayTest {
  private static final Duration RETRY_DELAY = Duration.ofMillis(20);
  private static final int CONNECTIONS_MAX = 3;

  private final HostPort address = local(FreePorts.find(1).getFirst());
  private ServerSocket one;
  private ServerSocket two;
  private Gateway gateway;

  @BeforeEach
  void start() throws IOException {
    one = listen(0);
    two = listen(0);
    gateway =
        Gateway.start(
            address,
            Stream.of(one, two).map(member -> local(member.getLocalPort())).toList(),
            RETRY_DELAY,
            CONNECTIONS_MAX);
  }

  @AfterEach
  void stop() throws IOException {
    gateway.close();
    one.close();
    two.close();
  }

  @Test
  void each_direction_ends_by_itself() throws IOException {
    try (Socket client = connect();
        Socket member = one.accept()) {
      client.getOutputStream().write("question".getBytes(UTF_8));
      client.shutdownOutput();
      assertThat(member.getInputStream().readAllBytes()).asString().isEqualTo("question");
      member.getOutputStream().write("answer".getBytes(UTF_8));
      member.shutdownOutput();
      assertThat(client.getInputStream().readAllBytes()).asString().isEqualTo("answer");
    }
  }

  @Test
  void members_take_turns_and_failed_ones_are_left_out() throws IOException {
    int port = one.getLocalPort();
    one.close();
    for (int i = 0; i < 2; i++) {
      try (Socket _ = connect();
          Socket member = two.accept()) {
        assertThat(member.isConnected()).isTrue();
      }
    }
    one = listen(port);
    try (Socket test = one.accept()) {
      assertThat(test.getInputStream().read()).as("the gateway only tests it").isNegative();
    }
    try (Socket _ = connect();
        Socket _ = connect();
        Socket member = one.accept()) {
      assertThat(member.isConnected()).as("one of two connections").isTrue();
    }
  }

  @Test
  void a_slow_receiver_slows_down_the_sender() throws Exception {
    int length = 64 << 20;
    try (Socket client = connect();
        Socket member = one.accept()) {
      Thread sender =
          Thread.startVirtualThread(() -> {
            try {
              client.getOutputStream().write(new byte[length]);
              client.shutdownOutput();
            } catch (IOException e) {
              throw new AssertionError(e);
            }
          });
      assertThat(sender.join(Duration.ofMillis(200))).as("all was sent").isFalse();
      assertThat(member.getInputStream().readAllBytes()).hasSize(length);
      sender.join();
    }
  }

  @Test
  void a_broken_connection_ends_the_other_one() throws IOException {
    try (Socket client = connect()) {
      try (Socket member = one.accept()) {
        client.getOutputStream().write(1);
        assertThat(member.getInputStream().read()).isOne();
        member.setSoLinger(true, 0); // closing breaks the connection
      }
      assertThat(client.getInputStream().read()).isNegative();
    }
  }

  @Test
  void connections_beyond_the_limit_are_closed() throws IOException {
    for (int i = 0; i < CONNECTIONS_MAX; i++) {
      connect();
    }
    try (Socket refused = connect()) {
      assertThat(refused.getInputStream().read()).isNegative();
    }
  }

  @Test
  void closing_ends_all_connections() throws IOException {
    try (Socket client = connect();
        Socket member = one.accept()) {
      gateway.close();
      assertThat(client.getInputStream().read()).isNegative();
      assertThat(member.getInputStream().read()).isNegative();
    }
    assertThatThrownBy(this::connect).isInstanceOf(SocketException.class);
  }

  @Test
  void an_address_in_use_is_refused() {
    assertThatThrownBy(() -> Gateway.start(address, List.of(address), RETRY_DELAY))
        .hasMessageStartingWith("cannot listen on %s: Address already in use (".formatted(address));
  }

  private Socket connect() throws IOException {
    Socket socket = new Socket(address.host(), address.port());
    socket.setSoTimeout(10_000);
    return socket;
  }

  private static ServerSocket listen(int port) throws IOException {
    ServerSocket socket = new ServerSocket(port, 10, InetAddress.getLoopbackAddress());
    socket.setSoTimeout(10_000);
    return socket;
  }

  private static HostPort local(int port) {
    return new HostPort("127.0.0.1", port);
  }
}

package io.quorate.net;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.net.tls.Tls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// A process that is no peer asks a node what there is to know.
@ParameterizedClass
@EnumSource(Transport.class)
@ExtendWith(LeakCheck.class)
class InquiryClientTest {
  @Parameter Transport transport = Transport.NIO;

  private final NodeLoop loop = NodeLoop.start("inquirer");

  @AfterEach
  void close() {
    loop.close();
  }

  @Test
  void a_node_tells_whoever_asks_what_it_was_told_to_tell() throws Exception {
    try (LogLines log = new LogLines();
        TestNode node = TestNode.listening(1, transport)) {
      assertThat(ask(node.address())).as("it knows nothing yet").isEqualTo(Bytes.EMPTY);
      node.run(() -> node.network.answerInquiries(self -> Bytes.utf8("x".repeat(65_534) + self)));
      assertThat(ask(node.address())).isEqualTo(Bytes.utf8("x".repeat(65_534) + 7));
      assertThat(log.warnings()).isEmpty();
    }
  }

  @Test
  void who_gets_no_answer_is_told_why() throws Exception {
    HostPort nobody;
    try (ServerSocket silent = RawPeer.listen()) {
      nobody = RawPeer.address(silent);
      assertThatThrownBy(() -> ask(nobody, Duration.ofMillis(300)))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("no answer within 300 ms");
    }
    assertThatThrownBy(() -> ask(nobody))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("refused");
    try (TestNode node = TestNode.listening(1, transport)) {
      HostPort secure = new HostPort("127.0.0.1", node.port(), true);
      assertThatThrownBy(() -> ask(secure)).isInstanceOf(IOException.class);
    }
  }

  /// Tools for etcd expect pages at the peers' port.
  @Test
  void a_request_of_http_gets_the_page_with_its_path() throws Exception {
    try (LogLines log = new LogLines();
        TestNode node = TestNode.listening(1, transport)) {
      assertThat(get(node)).as("it has no pages yet").isEmpty();
      assertThat(log.warnings()).singleElement().asString().contains("not a peer");
      node.run(() -> node.network.answerPageRequests(path -> Bytes.utf8("page " + path)));
      assertThat(get(node)).isEqualTo("page /version");
      assertThat(log.warnings()).hasSize(1);
    }
  }

  private static String get(TestNode node) throws IOException {
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
      client.getOutputStream().write("GET /version HTTP/1.1\r\nHost: a\r\n".getBytes(US_ASCII));
      client.getOutputStream().write("\r\n".getBytes(US_ASCII));
      return new String(client.getInputStream().readAllBytes(), US_ASCII);
    }
  }

  /// The system may wait for its name service for half a minute.
  @Test
  void the_look_up_of_a_name_takes_no_longer_than_a_question_may() {
    CompletableFuture<InetAddress> never = new CompletableFuture<>();
    InquiryClient inquirer =
        new InquiryClient(loop, Tls.none(), Duration.ofMillis(50), host -> never.join());
    assertThatThrownBy(() -> inquirer.ask(7, new HostPort("somewhere", 1)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("no answer within 50 ms");
  }

  private Bytes ask(HostPort address) throws IOException {
    return ask(address, Duration.ofSeconds(TestNode.PATIENCE_SECONDS));
  }

  private Bytes ask(HostPort address, Duration timeout) throws IOException {
    return new InquiryClient(loop, Tls.none(), timeout).ask(7, address);
  }
}

package io.quorate.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clients of HTTP/1.1 that close their sending side after their requests, as `nc -N` does.
class HalfCloseTest {
  private static String ask(URI port, String requests) throws IOException {
    try (Socket socket = new Socket(port.getHost(), port.getPort())) {
      socket.setSoTimeout(14_000); // less than the server waits for a request
      socket.getOutputStream().write(requests.getBytes(UTF_8));
      socket.shutdownOutput();
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  private static String post(String path, String json) {
    return "POST %s HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s"
        .formatted(path, json.length(), json);
  }

  @Test
  void complete_requests_are_answered_and_then_the_connection_ends(@TempDir Path folder)
      throws IOException {
    try (TestServer server = TestServer.alone(folder, TestServer.TIGHT)) {
      for (int i = 0; i < 20; i++) {
        server.put("b" + i, 100_000);
      }
      URI clients = server.get("/version").uri();
      String put = post("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"dmFsdWU=\"}");
      String range = post("/v3/kv/range", "{\"key\":\"YQ==\",\"range_end\":\"eg==\"}");

      assertThat(ask(clients, put + range)).contains("dmFsdWU=", "\"count\":\"21\"");
      assertThat(ask(clients, put.substring(0, put.length() - 1))).isEmpty();
      assertThat(ask(server.getFromMonitoring("/health").uri(), "GET /metrics HTTP/1.0\r\n\r\n"))
          .contains("quorate_client_connections");
    }
  }

  @Test
  void a_stream_without_an_answer_ends(@TempDir Path folder) throws IOException {
    try (TestServer server = TestServer.alone(folder, TestServer.TIGHT)) {
      assertThat(ask(server.get("/version").uri(), post("/v3/watch", "{}"))).isEmpty();
    }
  }

  @Test
  void requests_behind_a_stream_are_answered(@TempDir Path folder) throws IOException {
    try (TestServer server = TestServer.alone(folder, TestServer.TIGHT);
        Socket socket = new Socket("127.0.0.1", server.port())) {
      String renewal = post("/v3/lease/keepalive", "{\"ID\":7}");
      String refused = renewal.replace("Host:", "quorate-keyspace: absent\r\nHost:");
      String last = "GET /version HTTP/1.0\r\n\r\n";
      socket.setSoTimeout(14_000);
      socket.getOutputStream().write((renewal + refused + renewal + last).getBytes(UTF_8));

      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .containsSubsequence("\"ID\":\"7\"", "absent", "\"ID\":\"7\"", "etcdserver");
    }
  }
}

package io.quorate.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.server.flags.UnixUrl;
import io.quorate.testsupport.FreePorts;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Addresses for clients other than `http://host:port` for everything.
class ClientAddressesTest {
  private static final RangeRequest RANGE =
      RangeRequest.newBuilder().setKey(TestServer.bytes("k")).build();

  @TempDir private Path folder;

  // Unix sockets

  @Test
  void grpc_and_http_are_served_on_a_unix_socket() throws Exception {
    Path file = folder.resolve("q.sock");
    String url = new UnixUrl(false, file.toString()).toString();
    leaveSocket(file);
    try (TestServer server = start("--listen-client-urls=" + url)) {
      ManagedChannel channel =
          Grpc.newChannelBuilder(url, InsecureChannelCredentials.create()).build();
      try {
        assertThat(KVGrpc.newBlockingStub(channel).range(RANGE).getCount()).isZero();
      } finally {
        channel.shutdownNow();
      }
      assertThat(getOverUnixSocket(file)).startsWith("HTTP/1.1 200 OK").endsWith("ok\n");
      assertThat(server.server().failure()).isNotDone();
      assertThat(Files.getPosixFilePermissions(file))
          .as("the umask decides who may connect")
          .isEqualTo(Files.getPosixFilePermissions(Files.createDirectory(folder.resolve("new"))));
    }
    assertThat(file).doesNotExist();
  }

  /// As a killed server does.
  private static void leaveSocket(Path file) throws IOException {
    try (ServerSocketChannel killed = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      killed.bind(UnixDomainSocketAddress.of(file));
    }
    assertThat(file).exists();
  }

  private static String getOverUnixSocket(Path file) throws IOException {
    try (SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(file))) {
      client.write(UTF_8.encode("GET /livez HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"));
      ByteBuffer answer = ByteBuffer.allocate(1000);
      while (client.read(answer) >= 0) {
        // until the server closes the connection
      }
      return UTF_8.decode(answer.flip()).toString();
    }
  }

  @Test
  void the_error_names_the_address_and_the_reason() {
    assertThatThrownBy(() -> start("--listen-client-urls=unix://" + folder.resolve("none/q")))
        .hasMessage(
            "cannot listen for clients on unix://%s/none/q: No such file or directory", folder);
  }

  // Separate addresses for HTTP

  @Test
  void http_can_have_its_own_address() throws Exception {
    String http = "http://127.0.0.1:" + FreePorts.find(1).getFirst();
    try (TestServer server = start("--listen-client-http-urls=" + http);
        HttpClient client = HttpClient.newHttpClient()) {
      assertThat(server.kv().range(RANGE).getCount()).isZero();
      assertThat(server.get("/version").statusCode()).isEqualTo(404);
      assertThat(server.post("/v3/kv/range", "{\"key\":\"aw==\"}").statusCode()).isEqualTo(404);
      assertThat(range(client, http).body()).contains("revision");
      assertThatThrownBy(() -> rangeOverGrpc(http)).isInstanceOf(StatusRuntimeException.class);
    }
  }

  @Test
  void over_tls_it_serves_http2_and_http1() throws Exception {
    String http = "https://127.0.0.1:" + FreePorts.find(1).getFirst();
    try (TestServer _ = start("--auto-tls", "--listen-client-http-urls=" + http)) {
      for (HttpClient.Version version : HttpClient.Version.values()) {
        try (HttpClient client =
            HttpClient.newBuilder()
                .version(version)
                .sslContext(
                    MonitoringTlsTest.trusting(folder.resolve("data/fixtures/client/cert.pem")))
                .build()) {
          HttpResponse<String> answer = range(client, http);
          assertThat(answer.version()).isEqualTo(version);
          assertThat(answer.body()).contains("revision");
        }
      }
    }
  }

  // The address for peers

  @Test
  void the_address_for_peers_has_pages_for_tools() throws Exception {
    String peers = "http://127.0.0.1:" + FreePorts.find(1).getFirst();
    try (TestServer server =
            start(
                "--listen-peer-urls=" + peers,
                "--initial-advertise-peer-urls=" + peers,
                "--initial-cluster=a=" + peers);
        HttpClient client = HttpClient.newHttpClient()) {
      assertThat(get(client, peers + "/version").body()).isEqualTo(server.get("/version").body());
      HttpResponse<String> members = get(client, peers + "/members");
      assertThat(members.headers().firstValue("X-Etcd-Cluster-ID")).isPresent();
      assertThat(members.body())
          .matches(
              "\\[\\{\"id\":\\d+,\"peerURLs\":\\[\"%s\"],\"name\":\"a\",\"clientURLs\":\\[\"http://127.0.0.1:%d\"]}]\n"
                  .formatted(peers, server.port()));
      assertThat(get(client, peers + "/").statusCode()).isEqualTo(404);
    }
  }

  private static HttpResponse<String> get(HttpClient client, String url) throws Exception {
    return client.send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.ofString());
  }

  private static HttpResponse<String> range(HttpClient client, String url) throws Exception {
    return client.send(
        HttpRequest.newBuilder(URI.create(url + "/v3/kv/range"))
            .POST(BodyPublishers.ofString("{\"key\":\"aw==\"}"))
            .build(),
        BodyHandlers.ofString());
  }

  private static long rangeOverGrpc(String url) {
    ManagedChannel channel =
        NettyChannelBuilder.forTarget(URI.create(url).getAuthority()).usePlaintext().build();
    try {
      return KVGrpc.newBlockingStub(channel).range(RANGE).getCount();
    } finally {
      channel.shutdownNow();
    }
  }

  private TestServer start(String... flags) {
    return TestServer.alone(folder.resolve("data"), TestServer.TIGHT, flags);
  }
}

package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.server.flags.FlagParser;
import io.quorate.server.flags.Invocation;
import io.quorate.server.flags.ServerOptions;
import io.quorate.testsupport.FreePorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Over TLS, clients that prefer HTTP/2 use it for pages and JSON, too.
class Http2Test {
  @Test
  void pages_and_json_are_served_over_http2(@TempDir Path folder) throws Exception {
    int port = FreePorts.find(1).getFirst();
    String url = "https://127.0.0.1:" + port;
    String peers = "http://127.0.0.1:" + FreePorts.find(1).getFirst();
    List<String> flags =
        List.of(
            "--data-dir=" + folder,
            "--auto-tls",
            "--listen-client-urls=" + url,
            "--advertise-client-urls=" + url,
            "--listen-peer-urls=" + peers,
            "--initial-advertise-peer-urls=" + peers,
            "--initial-cluster=default=" + peers);
    Invocation.Serve serve = (Invocation.Serve) FlagParser.parse(flags, Map.of());
    try (EtcdServer server = EtcdServer.start(ServerOptions.from(serve.flags()));
        HttpClient client =
            HttpClient.newBuilder()
                .version(Version.HTTP_2)
                .sslContext(MonitoringTlsTest.trusting(folder.resolve("fixtures/client/cert.pem")))
                .build()) {
      server.ready().join();
      HttpResponse<String> health =
          client.send(
              HttpRequest.newBuilder(URI.create(url + "/health")).build(), BodyHandlers.ofString());
      assertThat(health.version()).isEqualTo(Version.HTTP_2);
      assertThat(health.body()).contains("true");
      HttpResponse<String> put =
          client.send(
              HttpRequest.newBuilder(URI.create(url + "/v3/kv/put"))
                  .POST(
                      BodyPublishers.ofString(
                          "{\"key\":\"YQ==\",\"value\":\"" + "eHh4".repeat(50_000) + "\"}"))
                  .build(),
              BodyHandlers.ofString());
      assertThat(put.version()).isEqualTo(Version.HTTP_2);
      assertThat(put.body()).contains("revision");
      HttpResponse<String> get =
          client.send(
              HttpRequest.newBuilder(URI.create(url + "/v3/kv/range"))
                  .POST(BodyPublishers.ofString("{\"key\":\"YQ==\"}"))
                  .build(),
              BodyHandlers.ofString());
      assertThat(get.body()).contains("eHh4".repeat(50_000));
      var channel =
          NettyChannelBuilder.forAddress("127.0.0.1", port)
              .sslContext(
                  GrpcSslContexts.forClient()
                      .trustManager(folder.resolve("fixtures/client/cert.pem").toFile())
                      .build())
              .build();
      try {
        assertThat(
                KVGrpc.newBlockingStub(channel)
                    .range(
                        RangeRequest.newBuilder()
                            .setKey(com.google.protobuf.ByteString.copyFromUtf8("a"))
                            .build())
                    .getCount())
            .isEqualTo(1);
      } finally {
        channel.shutdownNow();
      }
    }
  }
}

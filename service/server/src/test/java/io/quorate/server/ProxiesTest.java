package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.bytes.system.Child;
import io.quorate.testsupport.ChildOutput;
import io.quorate.testsupport.FreePorts;
import io.quorate.testsupport.Programs;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// gRPC, JSON and pages through one proxy.
@SystemTest
@Timeout(120)
class ProxiesTest {
  @TempDir private Path folder;
  private final List<Integer> ports = FreePorts.find(2);

  /// It sends all requests over one connection with HTTP/2.
  @Test
  void haproxy() throws Exception {
    Programs.require(Path.of("/usr/sbin/haproxy"), "haproxy");
    useThrough(
        """
        global
          nbthread 1
          maxconn 100
        listen quorate
          mode http
          timeout connect 10s
          timeout client 1m
          timeout server 1m
          bind 127.0.0.1:%d
          bind 127.0.0.1:%d proto h2
          http-reuse always
          server one 127.0.0.1:%d proto h2
        """,
        "/usr/sbin/haproxy", "-f");
  }

  /// Its module for gRPC is the only one that speaks HTTP/2 to a server.
  @Test
  void nginx() throws Exception {
    Programs.require(Path.of("/usr/sbin/nginx"), "nginx-light");
    useThrough(
        """
        daemon off;
        master_process off;
        pid nginx.pid;
        events {}
        http {
          access_log off;
          server {
            listen 127.0.0.1:%d;
            listen 127.0.0.1:%d http2;
            location / { grpc_pass grpc://quorate; }
          }
          upstream quorate {
            server 127.0.0.1:%d;
            keepalive 1;
          }
        }
        """,
        "/usr/sbin/nginx", "-e", "stderr", "-p", folder.toString(), "-c");
  }

  /// @param settings of the proxy, without its two ports and that of the server
  /// @param command without the file of the settings
  private void useThrough(String settings, String... command) throws Exception {
    try (TestServer server = TestServer.alone(folder.resolve("data"), TestServer.TIGHT);
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      Path file =
          Files.writeString(
              folder.resolve("proxy.conf"),
              settings.formatted(ports.get(0), ports.get(1), server.port()));
      Process proxy =
          Child.of(command)
              .arguments(file.toString())
              .outputTo(Redirect.DISCARD)
              .separateErrors()
              .start();
      ChildOutput.log(proxy.getErrorStream());
      ManagedChannel channel =
          NettyChannelBuilder.forAddress("127.0.0.1", ports.get(1)).usePlaintext().build();
      try {
        server.await("the proxy", () -> ask(http, "/health", "").contains("true"));
        for (int i = 0; i < 3; i++) {
          var _ =
              KVGrpc.newBlockingStub(channel)
                  .put(PutRequest.newBuilder().setKey(TestServer.bytes("a")).build());
          assertThat(ask(http, "/health", "")).contains("true");
          assertThat(ask(http, "/v3/kv/range", "{\"key\":\"YQ==\"}"))
              .contains("\"version\":\"%d\"".formatted(i + 1));
        }
      } finally {
        var _ = channel.shutdownNow();
        proxy.destroyForcibly().waitFor();
      }
    }
  }

  /// The body of the response, or why there is none.
  private String ask(HttpClient http, String path, String body) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(0) + path));
    if (!body.isEmpty()) {
      request.POST(HttpRequest.BodyPublishers.ofString(body));
    }
    try {
      return http.send(request.build(), BodyHandlers.ofString()).body();
    } catch (IOException | InterruptedException e) {
      return e.toString();
    }
  }
}

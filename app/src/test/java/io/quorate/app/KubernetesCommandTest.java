package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.quorate.net.tls.KeyPairFiles;
import io.quorate.net.tls.SelfSigned;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `quorate kubernetes`, against a fake API server.
class KubernetesCommandTest {
  private final List<String> requests = new CopyOnWriteArrayList<>();

  @TempDir private Path folder;
  private HttpsServer server;

  @BeforeEach
  void start() throws IOException {
    KeyPairFiles keys = trustNewCertificate("server");
    Files.writeString(folder.resolve("token"), "secret\n");
    JdkSslContext tls =
        (JdkSslContext)
            SslContextBuilder.forServer(keys.certificate().toFile(), keys.key().toFile())
                .sslProvider(SslProvider.JDK)
                .build();
    server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls.context()));
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void the_zone_is_a_label_of_the_node() {
    serve(
        "nodes/a",
        200,
        "{\"metadata\": {\"labels\": {\"topology.kubernetes.io/zone\": \"east\"}}}");
    assertThat(run("zone a").result()).isEqualTo("east\n");
    assertThat(run("zone a --label rack").result()).isEqualTo("\n");
    assertThat(run("zone b").code()).isOne();
    assertThat(requests).containsOnly("GET Bearer secret");
  }

  @Test
  void a_missing_claim_is_skipped_and_a_refusal_fails() {
    serve("namespaces/n/persistentvolumeclaims/b", 200, "{}");
    serve("namespaces/n/persistentvolumeclaims/c", 403, "forbidden");
    assertThat(run("delete-claims --namespace n b ..").code()).isEqualTo(64);
    assertThat(run("delete-claims --namespace n a b").result()).isEqualTo("Deleted claim b.\n");
    assertThat(requests).containsExactly("DELETE Bearer secret");
    CommandRun refused = run("delete-claims --namespace n c");
    assertThat(refused.code()).isOne();
    assertThat(refused.err()).contains("status 403: forbidden");
  }

  @Test
  void an_untrusted_server_gets_no_token() throws IOException {
    serve("nodes/a", 200, "{}");
    trustNewCertificate("other");
    assertThat(run("zone a").code()).isOne();
    assertThat(requests).isEmpty();
  }

  private KeyPairFiles trustNewCertificate(String name) throws IOException {
    KeyPairFiles keys = SelfSigned.in(folder.resolve(name), List.of("127.0.0.1"), 1);
    Files.write(folder.resolve("ca.crt"), Files.readAllBytes(keys.certificate()));
    return keys;
  }

  private void serve(String path, int status, String body) {
    server.createContext(
        "/api/v1/" + path,
        exchange -> {
          try (exchange) {
            requests.add(
                exchange.getRequestMethod()
                    + " "
                    + exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
          }
        });
  }

  private CommandRun run(String line) {
    return CommandRun.of(
        "kubernetes %s --api-server 127.0.0.1:%d --credentials %s"
            .formatted(line, server.getAddress().getPort(), folder));
  }
}

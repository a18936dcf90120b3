package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testsupport.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MonitoringTlsTest {
  /// The certificate that `--auto-tls` creates is the one for clients.
  @Test
  void https_addresses_for_metrics_use_the_certificate_for_clients(@TempDir Path folder)
      throws Exception {
    String authority = "127.0.0.1:" + FreePorts.find(1).getFirst();
    try (TestServer server =
            TestServer.alone(
                folder,
                TestServer.TIGHT,
                "--auto-tls",
                "--listen-metrics-urls=https://" + authority);
        HttpClient client =
            HttpClient.newBuilder()
                .sslContext(trusting(folder.resolve("fixtures/client/cert.pem")))
                .build()) {
      assertThat(server.serves()).as("the clients' own port is without TLS").isTrue();
      HttpRequest secure =
          HttpRequest.newBuilder(URI.create("https://" + authority + "/livez")).build();
      assertThat(client.send(secure, BodyHandlers.ofString()).body()).isEqualTo("ok\n");
      HttpRequest plain =
          HttpRequest.newBuilder(URI.create("http://" + authority + "/livez")).build();
      assertThatThrownBy(() -> client.send(plain, BodyHandlers.ofString()))
          .isInstanceOf(IOException.class);
    }
  }

  static SSLContext trusting(Path certificate) throws Exception {
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null, null);
    try (InputStream file = Files.newInputStream(certificate)) {
      trusted.setCertificateEntry(
          "server", CertificateFactory.getInstance("X.509").generateCertificate(file));
    }
    TrustManagerFactory managers =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    managers.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, managers.getTrustManagers(), null);
    return context;
  }
}

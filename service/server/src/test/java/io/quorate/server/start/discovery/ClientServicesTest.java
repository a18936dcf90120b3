package io.quorate.server.start.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.quorate.client.ClientTls;
import io.quorate.net.HostPort;
import io.quorate.net.tls.Tls;
import io.quorate.net.tls.TlsOptions.Trust;
import io.quorate.server.flags.Discovery;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientServicesTest {
  private static final String SECURE = "_etcd-client-ssl._tcp.example.com";
  private static final String PLAIN = "_etcd-client._tcp.example.com";

  private static List<HostPort> find(Map<String, List<String>> records, Optional<Tls> tls)
      throws IOException {
    try (FakeNameServer server = new FakeNameServer(records)) {
      return new ClientServices(new SrvRecords(server.url()))
          .find(new Discovery.Dns("example.com", ""), tls);
    }
  }

  @Test
  void all_records_can_be_trusted() throws IOException {
    assertThat(
            find(
                Map.of(SECURE, List.of("127.0.0.1:1"), PLAIN, List.of("127.0.0.2:1")),
                Optional.empty()))
        .containsExactly(new HostPort("127.0.0.1", 1), new HostPort("127.0.0.2", 1));
  }

  @Test
  void without_records_there_is_no_member() {
    assertThatThrownBy(() -> find(Map.of(), Optional.empty()))
        .hasMessage("DNS has no SRV records %s or %s", SECURE, PLAIN);
  }

  @Test
  void otherwise_members_prove_that_they_belong_to_the_domain(@TempDir Path folder)
      throws Exception {
    X509Bundle right = certificate("example.com");
    Path authority = Files.writeString(folder.resolve("ca"), right.getCertificatePEM());
    Tls tls = ClientTls.load(Optional.of(authority), Optional.empty(), Trust.VERIFIED);
    try (SSLServerSocket member = member(right);
        SSLServerSocket stranger = member(certificate("example.com"))) {
      String address = "127.0.0.1:" + member.getLocalPort();
      String strange = "127.0.0.1:" + stranger.getLocalPort();
      assertThat(
              find(
                  Map.of(SECURE, List.of(strange, address), PLAIN, List.of("127.0.0.2:1")),
                  Optional.of(tls)))
          .containsExactly(HostPort.parse(address));
      assertThatThrownBy(() -> find(Map.of(SECURE, List.of(strange)), Optional.of(tls)))
          .hasMessageContaining("none of the members in the SRV records of example.com");
    }
  }

  private static X509Bundle certificate(String host) throws Exception {
    return new CertificateBuilder()
        .subject("CN=" + host)
        .addSanDnsName(host)
        .setIsCertificateAuthority(true)
        .buildSelfSigned();
  }

  /// Completes handshakes until it is closed.
  private static SSLServerSocket member(X509Bundle certificate) throws Exception {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(certificate.toKeyManagerFactory().getKeyManagers(), null, null);
    SSLServerSocket listening =
        (SSLServerSocket)
            context
                .getServerSocketFactory()
                .createServerSocket(0, 10, InetAddress.getLoopbackAddress());
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          while (!listening.isClosed()) {
            try (SSLSocket client = (SSLSocket) listening.accept()) {
              client.startHandshake();
            } catch (IOException e) {
              // The client has refused the certificate, or the test has ended.
            }
          }
        });
    return listening;
  }
}

package io.quorate.net.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.KeyUsage;
import io.netty.pkitesting.X509Bundle;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/// The expected results are those of Go's `crypto/x509`.
class AuthoritiesTest {
  private static final String ADMITTED = "admitted";

  private static CertificateBuilder authority(String name) {
    return new CertificateBuilder().subject("CN=" + name).setIsCertificateAuthority(true);
  }

  private static CertificateBuilder client() {
    return new CertificateBuilder().subject("CN=ann");
  }

  private static byte[] dnsName(String name) {
    return Der.tagged(0x82, name.getBytes(StandardCharsets.US_ASCII));
  }

  private static String judged(X509Bundle client, X509Bundle... trusted) {
    List<X509Certificate> certificates =
        List.of(trusted).stream().map(X509Bundle::getCertificate).toList();
    try {
      new Authorities(certificates).checkClientTrusted(client.getCertificatePathWithRoot(), "EC");
      return ADMITTED;
    } catch (CertificateException e) {
      return e.getMessage();
    }
  }

  @Test
  void an_expired_authority_counts_only_if_it_was_renewed() throws Exception {
    Instant now = Instant.now();
    X509Bundle expired =
        authority("ca")
            .notBefore(now.minusSeconds(120))
            .notAfter(now.minusSeconds(60))
            .buildSelfSigned();
    X509Bundle renewed = authority("ca").keyPair(expired.getKeyPair()).buildSelfSigned();
    X509Bundle client = client().buildIssuedBy(expired);

    assertThat(judged(client, expired)).startsWith("its authority CN=ca").contains("expired at");
    assertThat(judged(client, expired, renewed)).isEqualTo(ADMITTED);
  }

  @Test
  void an_authority_for_servers_signs_for_no_client() throws Exception {
    X509Bundle root = authority("root").buildSelfSigned();
    X509Bundle web = authority("web").addExtendedKeyUsageServerAuth().buildIssuedBy(root);
    X509Bundle client = client().addExtendedKeyUsageClientAuth().buildIssuedBy(web);

    assertThat(judged(client, root)).endsWith("may not sign for clients");
    assertThat(judged(client, web)).endsWith("may not sign for clients");
    assertThat(judged(client().addExtendedKeyUsageServerAuth().buildIssuedBy(root), root))
        .isEqualTo("its extended key usage does not include clients");
  }

  @Test
  void name_constraints_concern_alternative_names_and_not_the_common_name() throws Exception {
    byte[] permitted = Der.sequence(Der.explicit(0, Der.sequence(dnsName("good.test"))));
    X509Bundle narrow =
        authority("narrow").addExtensionOctetString("2.5.29.30", true, permitted).buildSelfSigned();

    assertThat(judged(client().addSanDnsName("other.test").buildIssuedBy(narrow), narrow))
        .endsWith("do not allow other.test");
    byte[] wildcard = Der.sequence(dnsName("*.good.test"));
    CertificateBuilder anyHost = client().addExtensionOctetString("2.5.29.17", false, wildcard);
    assertThat(judged(anyHost.buildIssuedBy(narrow), narrow)).isEqualTo(ADMITTED);
    assertThat(judged(client().addSanIpAddress("10.0.0.1").buildIssuedBy(narrow), narrow))
        .isEqualTo(ADMITTED);
    assertThat(judged(client().buildIssuedBy(narrow), narrow)).isEqualTo(ADMITTED);
  }

  @Test
  void the_key_usage_of_a_client_is_ignored_but_not_that_of_an_authority() throws Exception {
    X509Bundle root = authority("root").buildSelfSigned();
    X509Bundle signing =
        authority("signing").setKeyUsage(true, KeyUsage.digitalSignature).buildIssuedBy(root);

    X509Bundle client = client().setKeyUsage(true, KeyUsage.keyEncipherment).buildIssuedBy(root);
    assertThat(judged(client, root)).isEqualTo(ADMITTED);
    assertThat(judged(client().buildIssuedBy(signing), root)).endsWith("may not sign certificates");
  }

  @Test
  void a_client_signs_for_nobody() throws Exception {
    X509Bundle root = authority("root").buildSelfSigned();
    X509Bundle client = client().buildIssuedBy(root);
    X509Bundle forged = new CertificateBuilder().subject("CN=boss").buildIssuedBy(client);

    assertThat(judged(forged, root)).endsWith("may not sign certificates");
    assertThat(judged(forged, client)).endsWith("may not sign certificates");
    assertThat(judged(client, client)).as("it is trusted itself").isEqualTo(ADMITTED);
  }

  @Test
  void the_path_length_of_a_trusted_authority_counts() throws Exception {
    X509Bundle root =
        authority("root").setPathLengthConstraint(OptionalInt.of(0)).buildSelfSigned();
    X509Bundle below = authority("below").buildIssuedBy(root);

    assertThat(judged(client().buildIssuedBy(root), root)).isEqualTo(ADMITTED);
    assertThat(judged(client().buildIssuedBy(below), root)).contains("only 0 authorities");
  }

  @Test
  void an_unknown_critical_extension_is_refused() throws Exception {
    X509Bundle root = authority("root").buildSelfSigned();
    X509Bundle client = client().addExtensionUtf8String("1.2.3.4", true, "x").buildIssuedBy(root);

    assertThat(judged(client, root)).containsIgnoringCase("critical extension");
  }
}

package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.api.keyspace.KeyspacesGrpc;
import io.quorate.net.tls.TlsFailure;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdviceTest {
  @Test
  void an_unknown_authority_can_be_named() {
    assertThat(Advice.addTo("the certificate CN=a was not signed by a trusted authority"))
        .endsWith("(name its authority with --cacert)");
    assertThat(Advice.addTo("the certificate CN=a was revoked")).endsWith("was revoked");
  }

  @Test
  void a_member_of_an_earlier_release_cannot_force_a_removal() {
    assertThat(
            Advice.addTo(
                "UNIMPLEMENTED: Method not found: "
                    + KeyspacesGrpc.getForceRemovalMethod().getFullMethodName()))
        .contains("name an upgraded member with --endpoints");
  }

  @Test
  void the_internals_of_netty_are_left_out() {
    assertThat(
            Advice.addTo(
                "INTERNAL: First received frame was not SETTINGS. Hex dump for first 5 bytes: 485454502f"))
        .isEqualTo(
            "INTERNAL: First received frame was not SETTINGS (is this the client port, and does it need http:// or https://?)");
  }

  @ParameterizedTest
  @CsvSource({
    "TLSV1_ALERT_CERTIFICATE_REQUIRED, --cert and --key",
    "Received fatal alert: bad_certificate, --cert and --key",
    "SSLV3_ALERT_HANDSHAKE_FAILURE, --cert and --key",
    "TLSV1_ALERT_UNKNOWN_CA, --trusted-ca-file",
    "SSLV3_ALERT_CERTIFICATE_EXPIRED, unexpired",
    "TLSV1_ALERT_PROTOCOL_VERSION, --tls-min-version"
  })
  void an_alert_of_the_server_gets_the_option_that_helps(String alert, String advice) {
    assertThat(Advice.addTo(TlsFailure.reason(new SSLException(alert))))
        .contains(advice)
        .doesNotContain(alert);
  }

  @ParameterizedTest
  @CsvSource({
    "'is valid for [a], not for b', --endpoints",
    "'expired at 2020-01-01T00:00:00Z, and the clock here says 2021-01-01T00:00:00Z', --cert-file",
    "is not trusted: signature check failed, --cacert"
  })
  void a_refused_server_certificate_gets_the_option_that_helps(String why, String option) {
    assertThat(Advice.addTo("the certificate CN=a (serial 1) " + why)).contains(option);
  }
}

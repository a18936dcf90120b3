package io.quorate.server.flags;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.net.tls.AllowedNames;
import io.quorate.net.tls.KeyPairFiles;
import io.quorate.net.tls.TlsOptions;
import io.quorate.net.tls.TlsOptions.Origin;
import io.quorate.net.tls.TlsOptions.Trust;
import io.quorate.net.tls.TlsVersion;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecurityTest {
  private static final String[] SECURE_CLIENTS = {
    "--listen-client-urls=https://127.0.0.1:2379", "--advertise-client-urls=https://127.0.0.1:2379"
  };

  private static final String[] SECURE_PEERS = {
    "--listen-peer-urls=https://127.0.0.1:2380",
    "--initial-advertise-peer-urls=https://127.0.0.1:2380"
  };

  @Test
  void tls_is_disabled_by_default() {
    Security security = security();
    assertThat(security.peers()).isEqualTo(new Security.Side(TlsOptions.NONE, Optional.empty()));
    assertThat(security.clients().tls().own()).isEmpty();
    assertThat(security.warnings()).isEmpty();
  }

  @Test
  void clients_have_a_certificate_and_trusted_authorities() {
    TlsOptions tls =
        security(
                SECURE_CLIENTS,
                "--cert-file=/c",
                "--key-file=/k",
                "--client-cert-auth",
                "--trusted-ca-file=/a",
                "--client-crl-file=/r",
                "--client-cert-allowed-hostname=one, two")
            .clients()
            .tls();
    assertThat(tls.own()).contains(new KeyPairFiles(Path.of("/c"), Path.of("/k")));
    assertThat(tls.authorities()).contains(Path.of("/a"));
    assertThat(tls.revoked()).contains(Path.of("/r"));
    assertThat(tls.allowed()).isEqualTo(new AllowedNames.HostNames(List.of("one", "two")));
    assertThat(tls.trust()).isEqualTo(Trust.VERIFIED);
    assertThat(tls.origin()).isEqualTo(Origin.ANYWHERE);
  }

  @Test
  void peers_have_separate_flags() {
    TlsOptions tls =
        security(
                SECURE_PEERS,
                "--peer-cert-file=/c",
                "--peer-key-file=/k",
                "--peer-client-cert-file=/dc",
                "--peer-client-key-file=/dk",
                "--peer-client-cert-auth=true",
                "--peer-trusted-ca-file=/a",
                "--peer-crl-file=/r",
                "--peer-cert-allowed-cn=one")
            .peers()
            .tls();
    assertThat(tls.own()).contains(new KeyPairFiles(Path.of("/c"), Path.of("/k")));
    assertThat(tls.dialing()).contains(new KeyPairFiles(Path.of("/dc"), Path.of("/dk")));
    assertThat(tls.authorities()).contains(Path.of("/a"));
    assertThat(tls.revoked()).contains(Path.of("/r"));
    assertThat(tls.allowed()).isEqualTo(new AllowedNames.CommonNames(List.of("one")));
    assertThat(tls.origin()).isEqualTo(Origin.CERTIFIED);
  }

  @ParameterizedTest
  @CsvSource({
    "peer-skip-client-san-verification",
    "experimental-peer-skip-client-san-verification"
  })
  void the_check_of_peer_hosts_can_be_disabled(String flag) {
    assertThat(security("--" + flag).peers().tls().origin()).isEqualTo(Origin.ANYWHERE);
  }

  @Test
  void self_signed_certificates_contain_the_listening_hosts() {
    Security security =
        security(
            Stream.of(SECURE_CLIENTS, SECURE_PEERS).flatMap(Stream::of).toArray(String[]::new),
            "--auto-tls",
            "--peer-auto-tls",
            "--self-signed-cert-validity=3",
            "--data-dir=/d");
    Path fixtures = Path.of("/d", "fixtures");
    assertThat(security.clients().selfSigned())
        .contains(new Security.SelfSigned(fixtures.resolve("client"), List.of("127.0.0.1"), 3));
    assertThat(security.peers().selfSigned())
        .contains(new Security.SelfSigned(fixtures.resolve("peer"), List.of("127.0.0.1"), 3));
    assertThat(security.peers().tls().own())
        .contains(
            new KeyPairFiles(
                fixtures.resolve("peer").resolve("cert.pem"),
                fixtures.resolve("peer").resolve("key.pem")));
    assertThat(security.peers().tls().trust()).isEqualTo(Trust.ANYBODY);
  }

  @Test
  void cipher_suites_and_versions_apply_to_clients_and_peers() {
    Security security =
        security(
            "--cipher-suites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305",
            "--tls-max-version=TLS1.2");
    for (Security.Side side : List.of(security.clients(), security.peers())) {
      assertThat(side.tls().cipherSuites())
          .containsExactly(
              "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305");
      assertThat(side.tls().oldest()).isEqualTo(TlsVersion.TLS_1_2);
      assertThat(side.tls().newest()).isEqualTo(TlsVersion.TLS_1_2);
    }
    assertThat(security("--tls-min-version=TLS1.3").peers().tls().oldest())
        .isEqualTo(TlsVersion.TLS_1_3);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --listen-peer-urls=https://0.0.0.0:1 | invalid address "https://0.0.0.0:1" in --listen-peer-urls: https requires --peer-cert-file and --peer-key-file, or --peer-auto-tls
          --listen-metrics-urls=https://127.0.0.1:1 | invalid address "https://127.0.0.1:1" in --listen-metrics-urls: https requires --cert-file and --key-file, or --auto-tls
          --cert-file=/c | --cert-file requires --key-file
          --peer-key-file=/k | --peer-key-file requires --peer-cert-file
          --peer-client-cert-file=/c | --peer-client-cert-file requires --peer-client-key-file
          --client-cert-auth | --client-cert-auth requires --trusted-ca-file, which contains the trusted certificate authorities
          --client-crl-file=/r | --client-crl-file requires --trusted-ca-file, which contains the trusted certificate authorities
          --client-cert-allowed-hostname=a | --client-cert-allowed-hostname requires --trusted-ca-file, which contains the trusted certificate authorities
          --peer-client-cert-auth | --peer-client-cert-auth requires --peer-trusted-ca-file, which contains the trusted certificate authorities
          --peer-crl-file=/r | --peer-crl-file requires --peer-trusted-ca-file, which contains the trusted certificate authorities
          --peer-cert-allowed-cn=a | --peer-cert-allowed-cn requires --peer-trusted-ca-file, which contains the trusted certificate authorities
          --cipher-suites=AES | unknown cipher suite "AES" in --cipher-suites: supported are TLS_AES_128_GCM_SHA256, TLS_AES_256_GCM_SHA384, TLS_CHACHA20_POLY1305_SHA256, TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384, TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256, TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256, TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA, TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA, TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA, TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA
          --tls-min-version=TLS1.1 | invalid value "TLS1.1" for --tls-min-version: use one of , TLS1.2, TLS1.3
          """)
  void errors_contain_the_missing_flag(String argument, String complaint) {
    assertThat(CommandLine.of(argument).complaint()).isEqualTo(complaint);
  }

  @Test
  void contradicting_flags_are_refused() {
    assertThat(
            CommandLine.of(
                    "--peer-trusted-ca-file=/a",
                    "--peer-cert-allowed-cn=a",
                    "--peer-cert-allowed-hostname=b")
                .complaint())
        .isEqualTo("--peer-cert-allowed-cn cannot be combined with --peer-cert-allowed-hostname");
    assertThat(CommandLine.of("--auto-tls", "--trusted-ca-file=/a").complaint())
        .isEqualTo(
            "--auto-tls cannot be combined with --trusted-ca-file, because self-signed certificates do not prove an identity; use --cert-file and --key-file instead of the former");
    assertThat(CommandLine.of("--peer-auto-tls", "--peer-client-cert-auth").complaint())
        .startsWith("--peer-auto-tls cannot be combined with --peer-client-cert-auth");
    assertThat(CommandLine.of("--tls-min-version=TLS1.3", "--tls-max-version=TLS1.2").complaint())
        .isEqualTo("--tls-min-version TLS1.3 is higher than --tls-max-version TLS1.2");
    assertThat(
            CommandLine.of(
                    "--tls-min-version=TLS1.3",
                    "--cipher-suites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256")
                .complaint())
        .startsWith("--cipher-suites applies only to TLS 1.2, which --tls-min-version=TLS1.3");
    assertThat(
            CommandLine.of(
                    "--listen-client-urls=http://127.0.0.1:1,https://127.0.0.1:1",
                    "--advertise-client-urls=https://127.0.0.1:1",
                    "--auto-tls")
                .complaint())
        .isEqualTo(
            "invalid address \"https://127.0.0.1:1\" in --listen-client-urls: the same address is also used for http");
  }

  @Test
  void flags_without_effect_on_security_cause_a_warning() {
    assertThat(security("--cert-file=/c", "--key-file=/k").warnings())
        .containsExactly(
            "http://localhost:2379 in --listen-client-urls does not use TLS, although --cert-file,"
                + " --key-file is given");
    assertThat(
            security(
                    "--listen-client-urls=http://127.0.0.1:1,https://10.0.0.1:1",
                    "--advertise-client-urls=https://10.0.0.1:1",
                    "--auto-tls")
                .warnings())
        .containsExactly(
            "http://127.0.0.1:1 in --listen-client-urls does not use TLS, although --auto-tls is given");
    assertThat(
            security(SECURE_PEERS, "--peer-cert-file=/c", "--peer-key-file=/k", "--peer-auto-tls")
                .warnings())
        .containsExactly("--peer-auto-tls has no effect, because --peer-cert-file is given");
  }

  @Test
  void addresses_of_keyspaces_are_checked_like_those_of_other_clients() {
    assertThat(security("--auto-tls", "--listen-keyspace-urls=a=http://127.0.0.1:1").warnings())
        .anyMatch(warning -> warning.contains("--listen-keyspace-urls does not use TLS"));
    assertThat(CommandLine.of("--listen-keyspace-urls=a=https://127.0.0.1:1").complaint())
        .contains("--cert-file");
  }

  private static Security security(String... arguments) {
    return CommandLine.of(arguments).options().security();
  }

  private static Security security(String[] some, String... more) {
    return security(Stream.of(some, more).flatMap(Stream::of).toArray(String[]::new));
  }
}

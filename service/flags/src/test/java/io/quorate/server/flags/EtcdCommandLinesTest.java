package io.quorate.server.flags;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The server starts with what etcd starts with, unless it would be less secure or durable.
class EtcdCommandLinesTest {
  private static CommandLine line(String flags) {
    return CommandLine.of(flags.split(" ", -1));
  }

  @Test
  void only_flags_that_protect_or_that_prevent_a_separate_cluster_are_refused() {
    assertThat(
            Stream.of(EtcdFlag.values()).filter(flag -> flag.support() instanceof Support.Refused))
        .containsExactly(EtcdFlag.DISCOVERY, EtcdFlag.HOST_WHITELIST, EtcdFlag.PROXY);
    assertThat(FeatureGate.values()).noneMatch(gate -> gate.support() instanceof Support.Refused);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --unsafe-no-fsync=true                           | --name=default               | 1
          --metrics=all --v2-deprecation=not-yet           | --name=default               | 2
          --max-request-bytes=52428800                     | --max-request-bytes=33554432 | 1
          --max-txn-ops=4294967295                         | --max-txn-ops=2147483647     | 1
          --snapshot-count=1e+06                           | --snapshot-count=1000000     | 0
          --snapshot-count=010                             | --snapshot-count=8           | 0
          --log-level=WARNING                              | --log-level=warn             | 0
          --log-level= --log-format= --log-outputs=        | --name=default               | 0
          --log-outputs=systemd/journal                    | --log-outputs=stderr         | 0
          --host-whitelist= --auto-compaction-retention=   | --name=default               | 0
          --host-whitelist=a,*                             | --name=default               | 0
          --max-concurrent-streams=0                       | --name=default               | 0
          --self-signed-cert-validity=0                    | --name=default               | 0
          --experimental-watch-progress-notify-interval=0s | --name=default               | 0
          --grpc-keepalive-interval=-1s                    | --grpc-keepalive-interval=0  | 0
          --initial-cluster= --discovery-srv=example.com   | --discovery-srv=example.com  | 0
          --auto-compaction-mode=revision --auto-compaction-retention=1h | --name=default | 1
          """)
  void flags_have_the_nearest_safe_meaning(String given, String meaning, int warnings) {
    assertThat(line(given).options()).isEqualTo(line(meaning).options());
    assertThat(line(given).warnings()).hasSize(warnings);
  }

  @Test
  void a_fraction_is_not_rounded() {
    assertThat(line("--snapshot-count=1.5").complaint()).contains("use a whole number");
  }

  @Test
  void an_unsupported_cipher_suite_is_left_out() {
    String supported = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";
    Security security =
        line("--cipher-suites=TLS_RSA_WITH_AES_128_GCM_SHA256," + supported).options().security();
    assertThat(security.clients().tls().cipherSuites()).containsExactly(supported);
    assertThat(security.warnings()).singleElement().asString().contains("TLS_RSA_WITH");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{", "[]", "{\"maxsize\":-1}", "{\"compress\":[]}"})
  void invalid_settings_for_log_rotation_are_refused_with_an_example(String json) {
    assertThat(line("--enable-log-rotation --log-rotation-config-json=" + json).complaint())
        .contains("in --log-rotation-config-json: use the form {");
  }
}

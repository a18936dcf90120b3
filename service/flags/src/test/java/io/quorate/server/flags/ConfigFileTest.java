package io.quorate.server.flags;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigFileTest {
  /// All keys of the sample files of etcd 3.4 to 3.6, with similar values.
  private static final String SAMPLE =
      """
      # A member of a cluster.
      name: 'n1'
      data-dir: /data   # on its own disk
      wal-dir:
      snapshot-count: 10000
      heartbeat-interval: 100
      election-timeout: 1000
      quota-backend-bytes: 0
      listen-peer-urls: http://localhost:2380
      listen-client-urls: http://localhost:2379
      max-snapshots: 5
      max-wals: 5
      cors:
      initial-advertise-peer-urls: http://localhost:2380
      advertise-client-urls: http://localhost:2379
      discovery:
      discovery-fallback: 'proxy'
      discovery-proxy:
      discovery-srv:
      initial-cluster: "n1=http://localhost:2380,n2=http://10.0.0.2:2380"
      initial-cluster-token: 'orders'
      initial-cluster-state: 'new'
      strict-reconfig-check: false
      enable-v2: true
      enable-pprof: true
      proxy: 'off'
      proxy-failure-wait: 5000
      proxy-refresh-interval: 30000
      proxy-dial-timeout: 1000
      proxy-write-timeout: 5000
      proxy-read-timeout: 0

      client-transport-security:
        cert-file: /tls/server.crt
        key-file: /tls/server.key
        client-cert-auth: false
        trusted-ca-file:
        auto-tls: false

      peer-transport-security:
        cert-file:
        key-file:
        client-cert-auth: false
        trusted-ca-file:
        auto-tls: false
        allowed-cn:
        allowed-hostname:

      self-signed-cert-validity: 1
      debug: false
      log-level: debug
      logger: zap
      log-outputs: [stderr]
      force-new-cluster: false
      auto-compaction-mode: periodic
      auto-compaction-retention: "1"
      cipher-suites: [
        TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
        TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384
      ]
      tls-min-version: 'TLS1.2'
      tls-max-version: 'TLS1.3'
      """;

  @TempDir private Path folder;
  private Path file = Path.of("");

  @BeforeEach
  void name() {
    file = folder.resolve("etcd.yaml");
  }

  private CommandLine started(String content) throws IOException {
    Files.writeString(file, content);
    return CommandLine.of("--config-file=" + file);
  }

  /// The complaint without the name of the file.
  private String complaint(String content) throws IOException {
    String complaint = started(content).complaint();
    assertThat(complaint).startsWith(file.toString());
    return complaint.substring(file.toString().length());
  }

  @Test
  void all_keys_of_etcds_sample_files_are_known() throws IOException {
    CommandLine line = started(SAMPLE);
    ServerOptions options = line.options();
    assertThat(options.name()).isEqualTo("n1");
    assertThat(options.dataFolder()).isEqualTo(Path.of("/data"));
    assertThat(options.cluster().token()).isEqualTo("orders");
    assertThat(options.cluster().members()).containsOnlyKeys("n1", "n2");
    assertThat(options.memberRules().strict()).isFalse();
    assertThat(options.autoCompaction())
        .isEqualTo(new AutoCompaction.Periodic(Duration.ofHours(1)));
    assertThat(options.log().level()).isEqualTo(LogOptions.Level.DEBUG);
    assertThat(options.security().clients().tls().own()).isPresent();
    assertThat(options.security().clients().tls().cipherSuites()).hasSize(2);
    assertThat(line.warnings())
        .as("only about settings that differ from the default")
        .anyMatch(warning ->
            warning.equals(
                file
                    + ", line 25: enable-pprof=true has no effect: use tools for the JVM, such as"
                    + " jcmd and JFR"))
        .noneMatch(warning -> warning.contains("max-wals"));
  }

  /// As K3s and RKE2 write it.
  @Test
  void kubernetes_distributions_write_durations_as_nanoseconds_and_empty_texts()
      throws IOException {
    ServerOptions options =
        started(
                """
                advertise-client-urls: https://10.0.0.1:2379
                client-transport-security:
                  cert-file: /var/lib/rancher/k3s/server/tls/etcd/server-client.crt
                  client-cert-auth: true
                  key-file: /var/lib/rancher/k3s/server/tls/etcd/server-client.key
                  trusted-ca-file: /var/lib/rancher/k3s/server/tls/etcd/server-ca.crt
                data-dir: /var/lib/rancher/k3s/server/db/etcd
                election-timeout: 5000
                experimental-initial-corrupt-check: true
                experimental-watch-progress-notify-interval: 5000000000
                heartbeat-interval: 500
                initial-advertise-peer-urls: https://10.0.0.1:2380
                initial-cluster: server-1-5f8a=https://10.0.0.1:2380
                initial-cluster-state: new
                listen-client-urls: https://127.0.0.1:2379,https://10.0.0.1:2379
                listen-metrics-urls: http://127.0.0.1:2381
                listen-peer-urls: https://127.0.0.1:2380,https://10.0.0.1:2380
                log-outputs:
                - stderr
                logger: zap
                name: server-1-5f8a
                peer-transport-security:
                  cert-file: /var/lib/rancher/k3s/server/tls/etcd/peer-server-client.crt
                  client-cert-auth: true
                  key-file: /var/lib/rancher/k3s/server/tls/etcd/peer-server-client.key
                  trusted-ca-file: /var/lib/rancher/k3s/server/tls/etcd/peer-ca.crt
                quota-backend-bytes: 8589934592
                snapshot-count: 10000
                socket-options:
                  reuse-address: true
                  reuse-port: true
                tls-max-version: ""
                """)
            .options();
    assertThat(options.watchProgressInterval()).isEqualTo(Duration.ofSeconds(5));
    assertThat(options.quotaBytes()).isEqualTo(8L << 30);
    assertThat(options.security().clients().tls().authorities())
        .contains(Path.of("/var/lib/rancher/k3s/server/tls/etcd/server-ca.crt"));
    assertThat(options.security().peers().tls().authorities())
        .contains(Path.of("/var/lib/rancher/k3s/server/tls/etcd/peer-ca.crt"));
    assertThat(options.addresses().listenClients()).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void a_byte_order_mark_and_any_line_ends_are_accepted(Charset charset) throws IOException {
    for (String end : List.of("\n", "\r\n", "\r")) {
      Files.write(file, ("\ufeff" + SAMPLE.replace("\n", end)).getBytes(charset));
      assertThat(CommandLine.of("--config-file=" + file).options())
          .isEqualTo(started(SAMPLE).options());
    }
  }

  @Test
  void json_is_accepted_also_with_tabs() throws IOException {
    ServerOptions options =
        started(
                """
                {
                \t"name": "n1",
                \t"snapshot-count": 50,
                \t"peer-transport-security": {"auto-tls": true}
                }
                """)
            .options();
    assertThat(options.name()).isEqualTo("n1");
    assertThat(options.snapshots().everyEntries()).hasValue(50);
    assertThat(options.security().peers().selfSigned()).isPresent();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "# nothing yet\n", "---\n", "name:\n", "name: ''\n", "name: null\n", "{}"})
  void a_file_without_settings_means_the_defaults(String content) throws IOException {
    assertThat(started(content).options()).isEqualTo(CommandLine.of().options());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "snapshot-count: '7'",
        "snapshot-count: \"7\"",
        "snapshot-count: 0x7",
        "'snapshot-count': 7",
        "---\nsnapshot-count: 7\n...",
        "name: &seven 7\nsnapshot-count: *seven"
      })
  void numbers_can_be_quoted(String content) throws IOException {
    assertThat(started(content).options().snapshots().everyEntries()).hasValue(7);
  }

  @ParameterizedTest
  @ValueSource(strings = {"no", "Off", "FALSE", "'false'", "n"})
  void all_of_yamls_booleans_are_accepted(String value) throws IOException {
    assertThat(started("strict-reconfig-check: " + value).options().memberRules().strict())
        .isFalse();
  }

  @Test
  void texts_are_not_converted() throws IOException {
    assertThat(started("name: 1.10").options().name()).isEqualTo("1.10");
    assertThat(started("name: on").options().name()).isEqualTo("on");
  }

  @ParameterizedTest
  @ValueSource(strings = {"5s", "5000000000", "'5s'", "0.5e1s"})
  void durations_have_a_unit_or_are_nanoseconds(String value) throws IOException {
    CommandLine line = started("watch-progress-notify-interval: " + value);
    if (value.contains("e")) {
      assertThat(line.complaint()).contains("use a duration such as");
    } else {
      assertThat(line.options().watchProgressInterval()).isEqualTo(Duration.ofSeconds(5));
    }
  }

  @Test
  void etcds_sections_set_the_flags_with_other_names() throws IOException {
    ServerFlags flags =
        started(
                """
                discovery-config:
                  token: orders
                  client:
                    endpoints: [10.0.0.1:2379, 10.0.0.2:2379]
                    dial-timeout: 3000000000
                    secure: {cacert: /tls/ca.crt, insecure-transport: false}
                socket-options:
                  reuse-address: true
                """)
            .flags();
    assertThat(flags.text(EtcdFlag.DISCOVERY_TOKEN)).isEqualTo("orders");
    assertThat(flags.list(EtcdFlag.DISCOVERY_ENDPOINTS))
        .containsExactly("10.0.0.1:2379", "10.0.0.2:2379");
    assertThat(flags.duration(EtcdFlag.DISCOVERY_DIAL_TIMEOUT)).isEqualTo(Duration.ofSeconds(3));
    assertThat(flags.text(EtcdFlag.DISCOVERY_CACERT)).isEqualTo("/tls/ca.crt");
    assertThat(flags.bool(EtcdFlag.DISCOVERY_INSECURE_TRANSPORT)).isFalse();
    assertThat(flags.bool(EtcdFlag.SOCKET_REUSE_ADDRESS)).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          cert-file: a                     | , line 1: unknown key "cert-file"; did you mean client-transport-security.cert-file?
          peer-cert-file: a                | , line 1: unknown key "peer-cert-file"; did you mean peer-transport-security.cert-file?
          peer-transport-securty: {a: b}   | , line 1: unknown key "peer-transport-securty"; did you mean peer-transport-security?
          peer-transport-security: {ca: a} | , line 1: unknown key "peer-transport-security.ca": correct or remove it
          \\nsnapshot-count: many           | , line 2: invalid value "many" for snapshot-count: use a whole number from 0 to 18446744073709551615
          strict-reconfig-check: maybe     | , line 1: invalid value "maybe" for strict-reconfig-check: use true or false (also t, f, 1, 0)
          name: [a, b]                     | , line 1: name must be a single value
          name: {a: b}                     | , line 1: name must be a single value
          log-outputs: [[a]]               | , line 1: log-outputs must be a single value
          log-outputs: ['a,b']             | , line 1: an item of log-outputs must not contain a comma
          peer-transport-security: on      | , line 1: peer-transport-security is a section: write its keys into indented lines below
          socket-options:\\n\\treuse-port: no | , line 2: indent with spaces instead of tabs
          name:\u00a0n1\\nwal-dir: w        | , line 1: replace the no-break space by a normal one
          ETCD_NAME=n1                     | , line 1: expected a key and a value, such as name: n1
          - name                           | , line 1: expected a key and a value, such as name: n1
          host-whitelist: a                | , line 1: host-whitelist is not supported: host names of HTTP requests are not checked
          dta-dir: /data                   | , line 1: unknown key "dta-dir"; did you mean data-dir?
          cors: a\\ncors: b                 | , line 2: cors is already in line 1 with another value: remove one of them
          name: a\\n---\\nname: b            | , line 3: a second document would be ignored: remove it, or the --- before it
          peer-transport-security: {cert-file: a} | : --peer-cert-file requires --peer-key-file
          """)
  void errors_name_the_file_the_line_and_the_reason(String content, String complaint)
      throws IOException {
    assertThat(complaint(content.replace("\\n", "\n").replace("\\t", "\t"))).isEqualTo(complaint);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          quota-backend-bytes: 8.589934592e+09    | --quota-backend-bytes=8589934592 |
          grpc-keepalive-timeout: 5e+09           | --grpc-keepalive-timeout=5s      |
          Name: a                                 | --name=a                         |
          name: a\\n---                            | --name=a                         |
          <<: {name: a}                           | --name=a                         |
          listen-client-urls: http://localhost:2379 | --name=default                 |
          name: b\\nname: a                        | --name=a                         | line 2: name is already in line 1
          name: b\\nname:                          | --name=default                   | using the last value
          nmae: a                                 | --name=default                   | ignored unknown key "nmae"; did you mean name?
          experimental-max-learners: 1            | --name=default                   | ignored unknown key
          client-transport-security:\\n  ca-file:  | --name=default                   | ignored unknown key
          peer-client-cert-auth: false            | --name=default                   | ignored unknown key
          grpc-keepalive-timeout: 20              | --name=default                   | write 20s for seconds
          max-request-bytes: 5.24288e+07          | --max-request-bytes=33554432     | largest supported value
          """)
  void a_file_with_which_etcd_starts_is_accepted(String content, String flag, String warning)
      throws IOException {
    CommandLine line = started(content.replace("\\n", "\n"));
    assertThat(line.options()).isEqualTo(CommandLine.of(flag).options());
    assertThat(line.warnings())
        .hasSize(warning == null ? 0 : 1)
        .allMatch(each -> each.contains(warning));
  }

  @ParameterizedTest
  @ValueSource(strings = {"ca-file: /ca", "peer-client-cert-auth: true"})
  void an_old_demand_for_certificates_is_ignored_only_if_another_key_makes_it(String old)
      throws IOException {
    String section = "peer-transport-security:\n  " + old;
    assertThat(complaint(section)).contains("line 2: unknown key");
    assertThat(started(section + "\n  trusted-ca-file: /ca").warnings()).hasSize(1);
  }

  @Test
  void feature_gates_and_former_names_are_checked_as_on_the_command_line() throws IOException {
    assertThat(started("feature-gates: Wings=true").complaint())
        .startsWith("unknown feature gate \"Wings\" in " + file + ", line 1: feature-gates");
    assertThat(complaint("memory-mlock: true\nexperimental-memory-mlock: true"))
        .startsWith(", line 2: experimental-memory-mlock is the former name of ");
  }

  @Test
  void nesting_aliases_and_size_are_limited() throws IOException {
    assertThat(complaint("name: " + "[".repeat(100_000))).isNotEmpty();
    assertThat(complaint("name: " + "x".repeat(2 << 20)))
        .isEqualTo(" is larger than 1 MiB: it is not a configuration file");
    String tenfold = "[" + "*a,".repeat(10) + "]";
    assertThat(complaint("a: &a [1]\n" + ("b: &a " + tenfold + "\n").repeat(20))).isNotEmpty();
  }

  @Test
  void a_missing_file_is_named() {
    assertThat(CommandLine.of("--config-file=" + file).complaint())
        .isEqualTo("cannot read the configuration file: " + file + ": no such file or directory");
    assertThat(CommandLine.of("--config-file=" + folder).complaint())
        .startsWith("cannot read the configuration file: " + folder + ": ");
  }

  @Test
  void text_in_another_encoding_is_refused_with_its_line() throws IOException {
    Files.write(file, "name: a\ndata-dir: /caf\u00e9".getBytes(StandardCharsets.ISO_8859_1));
    assertThat(CommandLine.of("--config-file=" + file).complaint())
        .isEqualTo(file + ", line 2: not text in UTF-8: save the file as UTF-8");
  }

  @Test
  void a_pin_of_the_cluster_version_outside_of_the_file_is_refused() throws IOException {
    Files.writeString(file, "data-dir: /b");
    String config = "--config-file=" + file;
    Map<String, String> variable = Map.of("ETCD_CLUSTER_VERSION", "0.4");
    assertThat(CommandLine.in(Map.of(), config, "--cluster-version=0.4").complaint())
        .contains("put cluster-version into " + file);
    assertThat(CommandLine.in(variable, config).complaint()).contains("put cluster-version into");

    Files.writeString(file, "cluster-version: 0.4");
    assertThat(CommandLine.in(variable, config).options().clusterVersion()).contains("0.4");
  }

  @Test
  void the_file_replaces_all_flags_and_variables() throws IOException {
    Files.writeString(file, "data-dir: /b");
    Map<String, String> environment =
        Map.of("ETCD_CONFIG_FILE", file.toString(), "ETCD_SNAPSHOT_COUNT", "many", "ETCD_X", "1");
    CommandLine line = CommandLine.in(environment, "--name=a", "--data-dir=/a");
    assertThat(line.options().name()).isEqualTo("default");
    assertThat(line.options().dataFolder()).isEqualTo(Path.of("/b"));
    assertThat(line.warnings())
        .containsExactly(
            "ignored --name, --data-dir, ETCD_SNAPSHOT_COUNT, because "
                + file
                + " contains all settings");
    assertThat(CommandLine.in(environment, "--config-file=/none").complaint())
        .as("the flag overrides the variable")
        .contains("/none");
  }
}

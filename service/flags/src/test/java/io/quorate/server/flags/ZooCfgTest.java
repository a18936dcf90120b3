package io.quorate.server.flags;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.net.HostPort;
import io.quorate.net.tls.TlsOptions;
import io.quorate.net.tls.TlsVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ZooCfgTest {
  @TempDir private Path folder;

  private Invocation.Serve parse(String text, String... more) throws IOException {
    List<String> flags = new ArrayList<>(List.of(more));
    flags.add("--zookeeper-config=" + Files.writeString(folder.resolve("zoo.cfg"), text));
    return (Invocation.Serve) FlagParser.parse(flags, Map.of());
  }

  private static ZooKeeperOptions options(Invocation.Serve serve) {
    return ZooKeeperOptions.from(serve.flags()).orElseThrow();
  }

  @Test
  void settings_for_clients_apply_and_all_others_are_named() throws IOException {
    Invocation.Serve serve =
        parse(
            "\ufeff# saved on Windows\r\ntickTime = 3000 \r\nclientPort=2181\r\nmaxSessionTimeout=90000\r\nmaxClientCnxns=60\r\n"
                + "4lw.commands.whitelist=ruok, mntr\r\nskipACL=yes\r\ninitLimit=10\r\nssl.keyStore.password=secret\r\n",
            "--zookeeper-max-client-cnxns=5");

    ZooKeeperOptions options = options(serve);
    assertThat(options.listen()).containsExactly(new HostPort("0.0.0.0", 2181));
    assertThat(options.sessionMillis(0)).isEqualTo(6000);
    assertThat(options.sessionMillis(100_000)).isEqualTo(90_000);
    assertThat(options.connectionsPerHostMax()).isEqualTo(5);
    assertThat(options.statusCommands()).containsExactly("ruok", "mntr", "srvr");
    assertThat(options.access().skipsAcls()).isTrue();
    assertThat(serve.warnings()).hasSize(3);
    assertThat(String.join("\n", serve.warnings()))
        .contains("initLimit", "ssl.keyStore.password", "--zookeeper-max-client-cnxns is given")
        .doesNotContain("secret");
  }

  @Test
  void the_port_may_be_in_the_line_of_this_server() throws IOException {
    Files.writeString(folder.resolve("myid"), "2\n");

    assertThat(
            options(
                    parse(
                        "clientPort=2182\ndataDir=%s\nserver.1=a:2888:3888;2181\nserver.2=b:2888:3888:participant;10.0.0.2:2182\n"
                            .formatted(folder)))
                .listen())
        .containsExactly(new HostPort("10.0.0.2", 2182));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "secureClientPort=2182,ssl.keyStore.location=a | add ssl.trustStore.location",
        "secureClientPort=2182,ssl.keyStore.location=a,ssl.crl=true | ssl.crl in",
        "secureClientPort=2182,ssl.keyStore.location=a,ssl.authProvider=own | ssl.authProvider in",
        "secureClientPort=2182,ssl.keyStore.location=a,ssl.clientAuth=yes | use need, want or none",
        "tickTime=2000 | names no port",
        "clientPort=two | for clientPort in",
        "clientPort=2181,maxClientCnxns=many | for maxClientCnxns in",
        "clientPort=2181,sessionRequireClientSASLAuth=true | needs --zookeeper-kerberos-keytab"
      })
  void a_file_that_cannot_work_is_refused(String lines, String message) {
    assertThatThrownBy(() -> options(parse(lines.replace(',', '\n'))))
        .isInstanceOf(FlagException.class)
        .hasMessageContaining(message);
  }

  @Test
  void acls_are_skipped_only_with_the_value_that_zookeeper_obeys() throws IOException {
    Invocation.Serve serve = parse("clientPort=2181\nskipACL=true");

    assertThat(options(serve).access().skipsAcls()).isFalse();
    assertThat(serve.warnings()).singleElement().asString().contains("skipACL");
  }

  @ParameterizedTest
  @CsvSource({
    "jute.maxbuffer=0x9fffff, 10485759, 0",
    "jute.maxbuffer=50000000, 33554432, 1",
    "jute.maxbuffer=4M, 1048575, 1",
    "maxClientCnxns=-1, 1048575, 0",
    "tickTime=+2000, 1048575, 0",
    "readonlymode.enabled=no, 1048575, 1",
    "DigestAuthenticationProvider.superDigest=secret, 1048575, 1"
  })
  void values_with_which_zookeeper_starts_are_accepted(String line, int frameBytes, int warnings)
      throws IOException {
    Invocation.Serve serve = parse("clientPort=2181\n" + line);

    assertThat(options(serve).frameBytesMax()).isEqualTo(frameBytes);
    assertThat(serve.warnings()).hasSize(warnings).noneMatch(each -> each.contains("secret"));
  }

  private String jaas(String text) throws IOException {
    return "--zookeeper-jaas-file=" + Files.writeString(folder.resolve("jaas.conf"), text);
  }

  @Test
  void users_come_from_the_jaas_file_and_superusers_may_be_numbered() throws IOException {
    String config =
        """
        clientPort=2181
        authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider
        sasl.serverconfig=Ours
        SASLAuthenticationProvider.superPassword=new
        superUser=ann
        superUser.1=bob
        """;
    Invocation.Serve serve =
        parse(config, jaas("Ours { a.Module required user_super=\"old\" user_ann=\"a\"; };"));

    ZooKeeperAccess access = options(serve).access();
    assertThat(access.saslUsers().passwords()).isEqualTo(Map.of("super", "new", "ann", "a"));
    assertThat(access.saslSuperusers()).containsExactly("ann", "bob", "super");
    assertThat(serve.warnings()).isEmpty();
    assertThat(options(parse(config)).access().saslSuperusers()).containsExactly("ann", "bob");
  }

  @ParameterizedTest
  @CsvSource({
    "Client { a.Module required; };, has no section Server",
    "Server { a.Module required; };, needs keyTab or user_NAME",
    "Server { a.Module required keyTab=missing; };, the keyTab of",
    "Server { a.Module required user_ann secret; };, syntax error in line 1"
  })
  void an_unusable_jaas_file_is_refused_without_its_passwords(String text, String message) {
    assertThatThrownBy(() -> options(parse("clientPort=2181", jaas(text))))
        .isInstanceOf(FlagException.class)
        .hasMessageContaining(message)
        .hasMessageNotContaining("secret");
  }

  @ParameterizedTest
  @ValueSource(strings = {"default", "RULE:[1:$1](*)", "RULE:[1:$1]s/a/b"})
  void a_malformed_auth_to_local_rule_is_refused(String rules) {
    assertThatThrownBy(() -> new SaslNameRules(rules)).isInstanceOf(FlagException.class);
  }

  @Test
  void the_settings_for_tls_apply_unless_a_flag_gives_a_certificate() throws IOException {
    String config =
        """
        secureClientPort=2182
        ssl.keyStore.location=own.jks
        ssl.keyStore.passwordPath=%s
        ssl.clientAuth=none
        ssl.enabledProtocols=TLSv1.3
        ssl.ciphersuites=TLS_AES_256_GCM_SHA384,TLS_RSA_WITH_NULL_SHA
        """
            .formatted(Files.writeString(folder.resolve("password"), "secret\n"));

    ZooKeeperTls tls = options(parse(config)).tls().orElseThrow();
    assertThat(tls.stores().own().password()).isEqualTo("secret");
    assertThat(tls.toString()).doesNotContain("secret");
    assertThat(tls.appliedTo(TlsOptions.NONE).oldest()).isEqualTo(TlsVersion.TLS_1_3);
    assertThat(tls.appliedTo(TlsOptions.NONE).cipherSuites())
        .containsExactly("TLS_AES_256_GCM_SHA384");
    assertThat(options(parse(config, "--auto-tls")).tls()).isEmpty();
  }
}

package io.quorate.zookeeper.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.server.flags.SaslNameRules;
import io.quorate.server.flags.ZooKeeperAccess;
import io.quorate.server.flags.ZooKeeperAccess.Kerberos;
import io.quorate.server.flags.ZooKeeperOptions;
import java.nio.file.Path;
import javax.security.sasl.SaslException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SaslLoginTest {
  @Test
  void kerberos_without_a_keytab_is_refused_with_the_flag() throws SaslException {
    ZooKeeperAccess access = ZooKeeperOptions.defaults().access();

    assertThatThrownBy(() -> SaslLogin.begin(access, Bytes.utf8("ticket")))
        .isInstanceOf(SaslException.class)
        .hasMessageContaining("--zookeeper-kerberos-keytab");
    assertThat(SaslLogin.begin(access, Bytes.EMPTY).next(Bytes.EMPTY)).isPresent();
  }

  @ParameterizedTest
  @CsvSource({
    "kafka/a@OURS, false, false, kafka/a@OURS",
    "kafka/a@OURS, true, false, kafka@OURS",
    "kafka/a@OURS, false, true, kafka/a",
    "kafka/a@OURS, true, true, kafka",
    "kafka/a@THEIRS, true, true, kafka/a@THEIRS",
    "kafka/a@THEIRS@OURS, true, true, kafka/a@THEIRS@OURS"
  })
  void only_principals_of_the_default_realm_are_shortened(
      String principal, boolean removesHost, boolean removesRealm, String user) {
    Kerberos kerberos =
        new Kerberos(
            Path.of("keytab"),
            "zookeeper",
            new SaslNameRules("DEFAULT"),
            removesHost,
            removesRealm);

    assertThat(SaslLogin.userOf(principal, "OURS", kerberos)).isEqualTo(user);
  }

  @ParameterizedTest
  @CsvSource({
    "nn/a@OURS, true, hdfs",
    "nn/a@OURS, false, hdfs/a@OURS",
    "nn@OURS, true, nn",
    "xnn/a@OURS, true, xnn",
    "bob@PEOPLE, true, bob",
    "bob/a@PEOPLE, true, bob/a@PEOPLE",
    "a.b.c@OURS, true, a_b_c",
    "whole@OURS, true, whole@OURS",
    "broken@OURS, true, broken@OURS"
  })
  void the_first_rule_that_applies_maps_a_principal(
      String principal, boolean shortens, String user) {
    SaslNameRules rules =
        new SaslNameRules(
            """
            RULE:[2:$1@$0](nn@OURS)s/.*/hdfs/ RULE:[1:$1@$0](.*@PEOPLE)s/@.*//
            RULE:[1:$1](a.*)s/[.]/_/g RULE:[1:$1@$0](whole.*) RULE:[1:$1](broken)s/b/$7/DEFAULT
            """);
    Kerberos kerberos = new Kerberos(Path.of("keytab"), "zookeeper", rules, shortens, shortens);

    assertThat(SaslLogin.userOf(principal, "OURS", kerberos)).isEqualTo(user);
  }
}

package io.quorate.server.flags;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class EtcdFlagTest {
  @Test
  void the_names_of_flag_and_variable_are_derived_from_the_constant() {
    assertThat(EtcdFlag.PEER_CERT_ALLOWED_CN.flagName()).isEqualTo("peer-cert-allowed-cn");
    assertThat(EtcdFlag.PEER_CERT_ALLOWED_CN.variable()).isEqualTo("ETCD_PEER_CERT_ALLOWED_CN");
  }

  @Test
  void every_flag_of_etcd_is_known() {
    assertThat(Arrays.stream(EtcdFlag.values()).filter(flag -> flag.group() != FlagGroup.OWN))
        .hasSize(163);
  }

  @ParameterizedTest
  @EnumSource
  void defaults_are_valid(EtcdFlag flag) {
    assertThat(flag.type().read(flag.defaultText())).isPresent();
  }

  @ParameterizedTest
  @EnumSource
  void every_flag_accepts_its_default(EtcdFlag flag) {
    String argument = "--" + flag.flagName() + "=" + flag.defaultText();
    assertThat(FlagParser.parse(List.of(argument), Map.of())).isInstanceOf(Invocation.Serve.class);
  }

  @ParameterizedTest
  @EnumSource
  void help_texts_are_sentences_and_reasons_follow_a_colon(EtcdFlag flag) {
    assertThat(flag.help()).matches("[A-Z].*\\.");
    switch (flag.support()) {
      case Support.Works() -> {}
      case Support.NoEffect(var reason) -> assertThat(reason).doesNotEndWith(".").isNotEmpty();
      case Support.Refused(var reason) -> assertThat(reason).doesNotEndWith(".").isNotEmpty();
    }
  }

  @Test
  void a_former_name_has_the_same_support_as_its_successor() {
    assertThat(
            Arrays.stream(EtcdFlag.values())
                .filter(flag -> flag.group() != FlagGroup.OBSOLETE)
                .filter(flag -> flag.flagName().startsWith("experimental-")))
        .hasSize(24)
        .allSatisfy(flag ->
            assertThat(flag.support())
                .isEqualTo(
                    flag.successor()
                        .map(EtcdFlag::support)
                        .or(() -> flag.gate().map(FeatureGate::support))
                        .orElseThrow()));
  }
}

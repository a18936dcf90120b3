package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AdviceTest {
  @Test
  void an_unknown_authority_can_be_named() {
    assertThat(Advice.addTo("the certificate CN=a was not signed by a trusted authority"))
        .endsWith("(name its authority with --cacert)");
    assertThat(Advice.addTo("the certificate CN=a was revoked")).endsWith("was revoked");
  }
}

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

  @Test
  void the_internals_of_netty_are_left_out() {
    assertThat(
            Advice.addTo(
                "INTERNAL: First received frame was not SETTINGS. Hex dump for first 5 bytes: 485454502f"))
        .isEqualTo(
            "INTERNAL: First received frame was not SETTINGS (is this the client port, and does it need http:// or https://?)");
  }
}

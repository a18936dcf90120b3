package io.quorate.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SocketErrorTest {
  @Test
  void a_port_that_cannot_be_opened_comes_with_advice() {
    assertThat(SocketError.ofListening("bind(..) failed with error(-98): Address already in use"))
        .isEqualTo(
            "Address already in use (stop the process that uses this port, or choose another"
                + " port)");
    assertThat(SocketError.ofListening("Too many open files")).isEqualTo("Too many open files");
  }
}

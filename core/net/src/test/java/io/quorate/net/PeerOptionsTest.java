package io.quorate.net;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PeerOptionsTest {

  @Test
  void values_outside_their_range_are_refused_by_name() {
    assertThatThrownBy(() -> TestOptions.withFrameBytesMax(1023))
        .hasMessage("frameBytesMax is 1023, allowed are 1024 to 1073741824");
    assertThatThrownBy(() -> TestOptions.withMaxPendingHandshakes(0))
        .hasMessageContaining("maxPendingHandshakes is 0");
    assertThatThrownBy(() -> TestOptions.withHandshakeTimeout(Duration.ZERO))
        .hasMessageContaining("handshakeTimeout is PT0S");
    assertThatThrownBy(() -> TestOptions.withBackoff(Duration.ofSeconds(2), Duration.ofSeconds(1)))
        .hasMessageContaining("backoffMax is PT1S");
  }
}

package io.quorate.runtime.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterVersionTest {
  @Test
  void versions_are_ordered_by_their_numbers() {
    assertThat(ClusterVersion.parse("0.10")).isGreaterThan(ClusterVersion.parse("0.9"));
    assertThat(ClusterVersion.parse("1.0")).isGreaterThan(ClusterVersion.parse("0.10"));
    assertThat(ClusterVersion.parse("1.12")).hasToString("1.12");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "5", "0.5.0", "v0.5", "0.256", "-1.0", "0.3", "200.0"})
  void a_pin_must_be_a_version_that_this_release_can_write(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ClusterVersion.parse(text).requireSupported());
  }

  @Test
  void a_version_of_a_format_waits_for_its_release() {
    assertThat(Format.LOG_RECORDS.newestAt(ClusterVersion.parse("0.3"))).isZero();
    assertThat(Format.LOG_RECORDS.newestAt(ClusterVersion.parse("0.4"))).isEqualTo(1);
    assertThat(Format.LOG_RECORDS.newestAt(ClusterVersion.parse("0.5"))).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"0, 0.1", "7, 0.2", "11, 0.3", "12, 0.3", "13, 0.4", "14, 0.5"})
  void the_version_of_its_messages_tells_the_release_of_a_peer(int version, String release) {
    assertThat(Format.PEER_MESSAGES.releaseOf(version)).hasToString(release);
  }
}

package io.quorate.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServerLimitsTest {
  /// A long read can fill twice the limit, and large values can take twice their size.
  @ParameterizedTest
  @ValueSource(ints = {32, 48, 256, 4096})
  void values_that_are_also_in_files_take_a_quarter_of_the_heap_at_most(int mebibytes) {
    long heap = (long) mebibytes << 20;
    assertThat(4 * ServerLimits.of(heap, 10_000).pageBytesMax()).isLessThanOrEqualTo(heap / 4);
  }
}

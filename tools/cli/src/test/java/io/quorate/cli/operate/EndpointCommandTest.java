package io.quorate.cli.operate;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.operate.EndpointCommand.HashKv;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EndpointCommandTest {
  @ParameterizedTest
  @CsvSource({
    "2147483648, 0.6, false",
    "2147483649, 0.6, true",
    "7000000000, '', true",
    "7000000000, 0.7, false",
    "7000000000, 0.10, false"
  })
  void a_hash_of_high_revisions_by_an_earlier_release_gets_a_warning(
      long revision, String release, boolean warns) {
    assertThat(HashKv.warning(revision, () -> Optional.of(release)).isPresent()).isEqualTo(warns);
  }
}

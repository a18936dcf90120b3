package io.quorate.server.keyspace.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LeaseNoticeTest {
  /// What the first build with leases, before release 0.2, sends. It ignores what follows.
  private static final String FIRST_RELEASE = "0000000000000000" + "03030788270100010109a01f";

  @Test
  void servers_of_the_first_release_with_leases_understand_renewals() {
    LeaseNotice.Renewed renewed =
        new LeaseNotice.Renewed(2, 3, 7, 5000, true, 11, 0, 1, Map.of(9L, 4000L));
    Bytes encoded = renewed.encode();
    assertThat(HexFormat.of().formatHex(encoded.toArray())).startsWith(FIRST_RELEASE);
    assertThat(LeaseNotice.decode(encoded)).contains(renewed);
  }

  @Test
  void renewals_of_that_release_are_understood() {
    assertThat(LeaseNotice.decode(Bytes.wrap(HexFormat.of().parseHex(FIRST_RELEASE))))
        .contains(
            new LeaseNotice.Renewed(
                LeaseNotice.UNKNOWN,
                3,
                7,
                5000,
                true,
                LeaseNotice.UNKNOWN,
                0,
                1,
                Map.of(9L, 4000L)));
  }
}

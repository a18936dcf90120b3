package io.quorate.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.status.Versions.OfMember;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class VersionsTest {
  /// Its id is 1.
  private static final MemberReport OLD = oldMember();

  private static final List<OfMember> MIXED =
      List.of(
          new OfMember("1", "0.4", null, false),
          new OfMember("ab", "0.5", "0.4", true),
          new OfMember("3", "0.5", null, false),
          new OfMember("4", null, null, false),
          new OfMember("5", "0.5", null, true));

  @Test
  void each_member_that_delays_the_raise_is_named_with_its_reason() {
    assertThat(Versions.lines(List.of(OLD, upgraded("0.4"), upgraded("0.4"))))
        .containsExactly(
            "cluster version 0.4, not raised because 1 runs 0.4, n1 (ab) is pinned to 0.4, 3 is"
                + " down or not connected, 4 has not connected, or runs 0.1");
  }

  @Test
  void no_member_delays_a_version_that_is_reached() {
    assertThat(Versions.lines(List.of(upgraded("0.5")))).containsExactly("cluster version 0.5");
  }

  @Test
  void the_release_of_an_old_member_comes_from_an_upgraded_one() {
    assertThat(Versions.completed(List.of(OLD, upgraded("0.4"))))
        .extracting(MemberReport::version)
        .containsExactly("0.4", "0.5");
    assertThat(Versions.completed(List.of(OLD)).getFirst().version()).isNull();
  }

  private static MemberReport upgraded(String clusterVersion) {
    return new MemberReport(
        "new:1",
        null,
        OLD.member(),
        "0.5",
        clusterVersion,
        null,
        MIXED,
        List.of(),
        null,
        null,
        List.of());
  }

  private static MemberReport oldMember() {
    return new MemberReport(
        "old:1",
        null,
        new MemberReport.Member(
            "1",
            Map.of("ab", "n1"),
            "follower",
            null,
            1,
            1,
            List.of(),
            List.of(),
            0,
            0,
            0,
            0,
            null,
            null,
            0,
            0,
            0,
            0,
            0,
            null,
            0,
            0,
            0,
            0,
            List.of(),
            false,
            List.of(),
            List.of(),
            false,
            new MemberReport.FileCheck(0, 0, null),
            new MemberReport.Groups(1000, 0, 0, 0, 0, 0, 0, List.of())));
  }
}

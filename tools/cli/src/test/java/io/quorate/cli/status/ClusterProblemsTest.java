package io.quorate.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.status.MemberReport.GroupProblem;
import io.quorate.cli.status.MemberReport.Groups;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterProblemsTest {
  @Test
  void a_problem_is_listed_once_with_all_members_that_report_it() {
    GroupProblem headless = new GroupProblem(1000, "orders", false, 0, 9000, 0, List.of());
    GroupProblem behind = new GroupProblem(1001, "stock", true, 7, 12_345, 0, List.of());
    GroupProblem differs = new GroupProblem(3, null, true, 0, 0, 0, List.of("ab", "cd"));
    GroupProblem slow = new GroupProblem(2, "default", true, 0, 0, 130_000, List.of());
    ClusterProblems troubles =
        ClusterProblems.of(
            List.of(
                member("one:1", 4, headless, behind, differs, slow),
                member("two:1", 1, headless),
                MemberReport.unreachable("three:1", "gone")));
    assertThat(troubles.lines())
        .containsExactly(
            "NO LEADER: keyspace orders (group 1000), reported by one:1, two:1",
            "LAGGING: keyspace stock (group 1001), reported by one:1 (7 entries, 12s behind)",
            "CORRUPT: decision log (group 3), the state of member n1 (ab) differs from the others"
                + " (see quorate repair --help), reported by one:1",
            "CORRUPT: decision log (group 3), the state of member cd differs from the others"
                + " (see quorate repair --help), reported by one:1",
            "SLOW: keyspace default (group 2), reaching a majority takes more than a tenth of the"
                + " election timeout, reported by one:1 (130ms)");
    assertThat(troubles.isEmpty()).isFalse();
  }

  @Test
  void problems_beyond_the_reported_ones_are_counted() {
    ClusterProblems troubles = ClusterProblems.of(List.of(member("one:1", 980)));
    assertThat(troubles.lines())
        .containsExactly("980 more groups with problems, reported by one:1");
    assertThat(troubles.isEmpty()).isFalse();
    assertThat(ClusterProblems.of(List.of(member("one:1", 0))).isEmpty()).isTrue();
  }

  @Test
  void a_full_disk_or_quota_is_a_problem() {
    assertThat(ClusterProblems.of(List.of(member("one:1", true, List.of(), false, 0))).lines())
        .containsExactly(
            "NO SPACE: the disk or the quota of a keyspace is full (see quorate keyspace list),"
                + " reported by one:1");
  }

  @Test
  void a_member_says_what_is_full() {
    assertThat(
            ClusterProblems.of(
                    List.of(member("one:1", true, List.of("keyspace orders is full"), false, 0)))
                .lines())
        .containsExactly("NO SPACE: keyspace orders is full, reported by one:1");
  }

  @Test
  void an_alarm_about_data_that_are_repaired_is_a_problem() {
    assertThat(ClusterProblems.of(List.of(member("one:1", false, List.of(), true, 0))).lines())
        .containsExactly(
            "CORRUPT: keyspace default refuses changes until 'etcdctl alarm disarm', reported by"
                + " one:1");
  }

  static MemberReport member(String endpoint, int troubled, GroupProblem... troubles) {
    return member(endpoint, false, List.of(), false, troubled, troubles);
  }

  private static MemberReport member(
      String endpoint,
      boolean noSpace,
      List<String> shortages,
      boolean corrupt,
      int troubled,
      GroupProblem... troubles) {
    return new MemberReport(
        endpoint,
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
            noSpace,
            shortages,
            List.of(),
            corrupt,
            new MemberReport.FileCheck(0, 0, null),
            new Groups(1000, 0, 0, 0, 0, 0, troubled, List.of(troubles))));
  }
}

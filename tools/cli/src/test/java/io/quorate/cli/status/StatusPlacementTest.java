package io.quorate.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.keyspace.PlacementGrid;
import io.quorate.client.ClusterPlacement;
import io.quorate.client.ClusterPlacement.ReplicaSet;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StatusPlacementTest {
  private static final List<Long> NONE = List.of();

  @Test
  void among_hundreds_of_keyspaces_those_that_need_attention_come_first() {
    List<ReplicaSet> keyspaces = new ArrayList<>();
    IntStream.range(0, 300)
        .forEach(i -> keyspaces.add(settled("a" + i, List.of(1L, 2L, 3L), false)));
    keyspaces.add(
        new ReplicaSet(
            "moves",
            7,
            2,
            List.of(1L, 2L, 3L),
            1,
            true,
            List.of(3L),
            List.of(1L),
            false,
            false,
            false));
    keyspaces.add(settled("thin", List.of(1L, 2L, 4L), true));
    keyspaces.add(
        new ReplicaSet("void", 8, 1, List.of(4L), 0, false, NONE, NONE, true, true, false));

    assertThat(text(report(3, keyspaces)))
        .containsSubsequence(
            "n1 - up 302 302",
            "n4 - down 2 0",
            "void 1 . . . x no majority",
            "thin 3 L o . x under-replicated",
            "moves 2 -L o +o . moving",
            "a0 3 L o o . ok",
            "and 298 more")
        .doesNotContain("a17");
  }

  @Test
  void a_move_that_waits_for_a_repair_is_marked() {
    ReplicaSet moving =
        new ReplicaSet(
            "orders", 7, 1, List.of(2L, 4L), 2, true, NONE, List.of(4L), false, false, false);
    assertThat(text(report(3, List.of(moving), "orders"))).contains("orders 1 . L . -x held");
  }

  @Test
  void the_view_of_a_member_that_is_cut_off_is_not_shown() {
    MemberReport cutOff = report(1, List.of(settled("a", List.of(2L, 3L, 4L), true)));
    MemberReport connected = report(3, List.of(settled("a", List.of(2L, 3L, 4L), false)));
    assertThat(MemberReport.withBestPlacement(List.of(cutOff, connected))).contains(connected);
  }

  private static ReplicaSet settled(String name, List<Long> replicas, boolean underReplicated) {
    return new ReplicaSet(
        name, 9, 3, replicas, 1, false, NONE, NONE, underReplicated, false, false);
  }

  /// The cluster has four members, of which the first ones are up.
  private static MemberReport report(int membersUp, List<ReplicaSet> keyspaces, String... held) {
    List<ClusterPlacement.Member> members =
        IntStream.rangeClosed(1, 4)
            .mapToObj(id ->
                new ClusterPlacement.Member(id, "n" + id, "", List.of(), false, id <= membersUp))
            .toList();
    ClusterPlacement.Policy policy =
        new ClusterPlacement.Policy(3, false, Duration.ofMinutes(10), 2);
    return new MemberReport("n:1", null, null)
        .withPlacement(
            PlacementGrid.of(
                new ClusterPlacement(policy, members, keyspaces), () -> List.of(held)));
  }

  private static String text(MemberReport report) {
    StringWriter out = new StringWriter();
    StatusText.print(List.of(report), false, new PrintWriter(out, true));
    return out.toString().replaceAll(" +", " ");
  }
}

package io.quorate.server.members.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.AuthState;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.ClusterCommand;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.KeyspaceCommand;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.MemberCommand;
import io.quorate.server.cluster.Placement;
import io.quorate.server.cluster.PlacementCommand;
import io.quorate.server.cluster.PlacementSettings;
import io.quorate.server.members.facts.ClusterView;
import io.quorate.server.members.facts.GroupView;
import io.quorate.server.members.facts.MemberFacts;
import io.quorate.server.members.facts.MemberFacts.Contact;
import io.quorate.server.members.facts.MemberHealth;
import io.quorate.server.members.facts.OwnVoters;
import io.quorate.server.members.facts.TestViews;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Keyspace blue was on the members 1, 2 and 6, of which 6 is removed. Member 5 has just started.
class AwaitedRepairsTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private final ClusterState state =
      new ClusterState(
          LongStream.rangeClosed(1, 6)
              .mapToObj(id -> new Member(id, "n" + id, List.of(), List.of(), false))
              .toList(),
          AuthState.INITIAL,
          Catalogue.INITIAL.with(TestViews.tenant("blue", 1000, Placement.of(3, ids(1, 2, 6)))));
  private List<NodeId> ownVoters = List.copyOf(ids(1, 2, 3, 4, 5));
  private AwaitedRepairs repairs = new AwaitedRepairs(state, _ -> ownVoters, true);
  private UnaryOperator<MemberFacts> trouble = member -> member;
  private long now;

  AwaitedRepairsTest() {
    apply(new MemberCommand.Remove(Long.MAX_VALUE, 6, false));
  }

  @Test
  void a_slow_repair_at_another_member_is_awaited_until_it_ends() {
    assertThat(after(Duration.ofMinutes(4))).contains("keyspace blue");
    apply(new KeyspaceCommand.Move(1000, 0, ids(1, 2, 3)));
    assertThat(after(HOUR)).contains("a move is under way");
    apply(new KeyspaceCommand.Settle(1000, 1, 9));
    assertThat(repairs.describe()).isEmpty();
  }

  @Test
  void a_pause_is_named_and_releases_nobody() {
    apply(
        new PlacementCommand.Configure(
            Optional.empty(), Optional.of(true), Optional.empty(), Optional.empty()));
    assertThat(after(HOUR)).contains("keyspace blue", "quorate placement resume");
  }

  @Test
  void a_keyspace_without_a_place_for_its_replica_is_named_and_later_given_up() {
    trouble = MemberFacts::refusingReplicas;
    assertThat(after(Duration.ofMinutes(9))).contains("keyspace blue", "free disk space");
    assertThat(after(Duration.ofMinutes(1))).isEmpty();
  }

  @Test
  void only_a_lasting_loss_of_the_majority_ends_the_wait() {
    silence(ids(1));
    assertThat(after(Duration.ofMinutes(9))).contains("no majority");
    silence(ids());
    assertThat(after(Duration.ZERO)).contains("a move is due");
    silence(ids(1));
    assertThat(after(Duration.ofMinutes(9))).contains("no majority");
    assertThat(after(Duration.ofMinutes(1))).isEmpty();
    silence(ids());
    assertThat(after(Duration.ZERO)).as("it can be repaired again").isNotEmpty();
  }

  @Test
  void a_keyspace_whose_majority_was_removed_is_given_up_at_once() {
    apply(new MemberCommand.Remove(Long.MAX_VALUE, 2, false));
    assertThat(after(Duration.ZERO)).isEmpty();
  }

  @Test
  void a_member_that_is_cut_off_gives_nothing_up() {
    silence(ids(1, 2, 3, 4));
    assertThat(after(HOUR)).contains("keyspace blue");
  }

  @Test
  void only_a_restarted_member_leaves_the_wait_to_a_majority() {
    var waiting =
        new MemberHealth(List.of(), List.of(), List.of(), MemberHealth.RepairWait.RESTARTED);
    trouble = member -> TestViews.reporting(member, waiting);
    assertThat(after(Duration.ZERO)).as("it has started empty").isNotEmpty();
    repairs = new AwaitedRepairs(state, _ -> ownVoters, false);
    assertThat(after(Duration.ZERO)).isEmpty();
    trouble = member -> member.id().value() > 2 ? TestViews.reporting(member, waiting) : member;
    assertThat(after(Duration.ZERO)).as("only two wait before it").isNotEmpty();
  }

  @Test
  void a_move_that_never_begins_is_given_up_by_its_own_clock() {
    trouble = MemberFacts::refusingReplicas;
    assertThat(after(Duration.ofMinutes(9))).isNotEmpty();
    silence(ids());
    assertThat(after(Duration.ofMinutes(4))).contains("has not begun");
    assertThat(after(Duration.ofMinutes(1))).isEmpty();
  }

  @Test
  void the_replica_of_a_draining_member_counts_only_while_that_answers() {
    apply(new KeyspaceCommand.Move(1000, 0, ids(1, 2, 3)));
    apply(new KeyspaceCommand.Settle(1000, 1, 9));
    apply(new PlacementCommand.SetDraining(new NodeId(3), true));
    assertThat(after(Duration.ZERO)).isEmpty();
    silence(ids(3));
    assertThat(after(Duration.ZERO)).contains("keyspace blue");
  }

  @Test
  void a_lost_vote_in_the_own_groups_is_awaited_too() {
    apply(new KeyspaceCommand.Drop("blue", OptionalLong.empty()));
    apply(new PlacementCommand.SetVoters(ids(1, 2, 3, 4, 5)));
    assertThat(repairs.describe()).isEmpty();
    ownVoters = List.copyOf(ids(1, 2, 3, 4, 6));
    assertThat(repairs.describe()).get().asString().contains("cluster state");
  }

  private void silence(Set<NodeId> silent) {
    trouble = member -> silent.contains(member.id()) ? member.withContact(Contact.SILENT) : member;
  }

  /// What the member waits for when the present facts have lasted for a time.
  private String after(Duration time) {
    PlacementSettings settings = state.placementSettings();
    List<MemberFacts> facts =
        state.members().stream()
            .map(member -> trouble.apply(MemberFacts.of(member, settings, Contact.ANSWERS)))
            .toList();
    List<GroupView> groups =
        state.catalogue().groups().stream()
            .map(entry ->
                TestViews.group(
                    entry,
                    Configuration.of(entry.isTenant() ? ids(1, 2) : ownVoters),
                    settings,
                    facts,
                    Set.of()))
            .toList();
    ClusterView view = TestViews.cluster(facts, groups, settings, OwnVoters.ALL);
    repairs.review(view, now);
    now += time.toNanos();
    repairs.review(view, now);
    return repairs.describe().orElse("");
  }

  private void apply(ClusterCommand command) {
    state.apply(2, command.encode());
  }

  private static SortedSet<NodeId> ids(long... ids) {
    return new TreeSet<>(LongStream.of(ids).mapToObj(NodeId::new).toList());
  }
}

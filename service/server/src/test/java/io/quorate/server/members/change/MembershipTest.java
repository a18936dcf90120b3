package io.quorate.server.members.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Group;
import io.quorate.runtime.LiveNode;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.event.EventNames;
import io.quorate.server.cluster.ChunkedMap;
import io.quorate.server.cluster.ClusterAnswer;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.MemberAnswer;
import io.quorate.server.cluster.MemberCommand;
import io.quorate.server.flags.HttpUrl;
import io.quorate.server.keyspace.LoneNode;
import io.quorate.testsupport.SlowTest;
import io.quorate.transaction.DecisionLogMachine;
import io.quorate.transaction.NodeScheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Requests that arrive after the first election, but before the founders are registered.
class MembershipTest {
  private static final NodeId SELF = new NodeId(1);
  private static final Member FOUNDER = Member.added(1, List.of("http://a:1"), false);

  private static final long ORDERS = 1000;

  /// Names only the founder and one keyspace.
  private static final EventNames FLAGS =
      new EventNames() {
        @Override
        public Optional<String> group(long group) {
          return Optional.of("keyspace orders").filter(_ -> group == ORDERS);
        }

        @Override
        public Optional<String> node(NodeId node) {
          return Optional.of("a").filter(_ -> node.value() == FOUNDER.id());
        }
      };

  @TempDir private Path folder;

  private LiveNode node;
  private Group<ClusterState, ClusterAnswer> cluster;
  private Membership membership;
  private Membership waitingBriefly;
  private volatile List<Group<?, ?>> keyspaces = List.of();

  @BeforeEach
  void start() {
    node = LiveNode.found(LoneNode.settings(folder));
    ClusterState state = new ClusterState();
    cluster = node.host(1, state);
    membership = membership(state, Duration.ofSeconds(20), List::of);
    waitingBriefly = membership(state, Duration.ofMillis(300), () -> keyspaces);
    node.start();
  }

  private Membership membership(
      ClusterState state, Duration timeout, Supplier<List<Group<?, ?>>> groups) {
    return new Membership(
        state,
        cluster,
        () ->
            ChunkedMap.from(
                groups.get().stream()
                    .collect(
                        Collectors.<Group<?, ?>, Long, Group<?, ?>>toMap(
                            Group::number, each -> each))),
        new Membership.Rules(true, 1, timeout, Duration.ofSeconds(1)),
        node,
        new NodeScheduler(node),
        () -> 2,
        FLAGS,
        _ -> {});
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private void registerFounders() throws Exception {
    var _ =
        cluster
            .submit(new MemberCommand.FoundCluster(List.of(FOUNDER)).encode())
            .get(20, TimeUnit.SECONDS);
  }

  private void awaitLeader() throws Exception {
    var _ = cluster.query(Consistency.LINEARIZABLE, _ -> true).get(20, TimeUnit.SECONDS);
  }

  /// An operator who sees an empty list takes a founder for a removed member and stops it.
  @Test
  void the_list_of_members_is_never_empty() throws Exception {
    awaitLeader();
    CompletableFuture<Outcome<List<Member>>> list = new CompletableFuture<>();
    membership.list(Consistency.LINEARIZABLE, list::complete);
    registerFounders();
    assertThat(list.get(20, TimeUnit.SECONDS).orElseThrow()).containsExactly(FOUNDER);
  }

  @Test
  void a_founder_has_a_name_before_it_starts() {
    assertThat(membership.nameOf(FOUNDER)).isEqualTo("a");
    assertThat(membership.nameOf(FOUNDER.published("b", List.of()))).isEqualTo("b");
    assertThat(membership.nameOf(Member.added(2, List.of("http://b:1"), false))).isEmpty();
  }

  @Test
  void an_early_learner_does_not_replace_the_founders() throws Exception {
    awaitLeader();
    membership.add(List.of(HttpUrl.parse("http://b:1", "url")), true, _ -> {});
    for (int i = 0; i < 10; i++) {
      awaitLeader();
    }
    registerFounders();
    assertThat(
            cluster
                .queryWhen(
                    Consistency.LINEARIZABLE,
                    state -> state.members().size() > 1,
                    ClusterState::members)
                .get(20, TimeUnit.SECONDS)
                .orElseThrow())
        .containsExactly(FOUNDER, Member.added(2, List.of("http://b:1"), true));
  }

  /// An operator who only learns that the request timed out repeats the change, or stops a member
  /// that a keyspace still needs.
  @Test
  void an_answer_names_the_keyspaces_that_have_not_followed_yet() throws Exception {
    registerFounders();
    keyspaces = List.of(node.host(ORDERS, new DecisionLogMachine()));
    String error = errorOf(addLearner());
    assertThat(error).contains("were changed", "keyspace orders still changes its members");
    assertThat(cluster.query(Consistency.LINEARIZABLE, ClusterState::members).get().orElseThrow())
        .hasSize(2);
  }

  @SlowTest
  @Test
  void an_answer_names_the_keyspace_that_has_no_leader() throws Exception {
    registerFounders();
    Configuration mostlyDown = Configuration.of(List.of(SELF, new NodeId(8), new NodeId(9)));
    keyspaces = List.of(node.host(ORDERS, mostlyDown, new DecisionLogMachine()));
    assertThat(errorOf(addLearner())).contains("not changed, since keyspace orders has no leader");
    assertThat(cluster.query(Consistency.LINEARIZABLE, ClusterState::members).get().orElseThrow())
        .containsExactly(FOUNDER);
  }

  @Test
  void a_repeated_removal_is_not_over_while_a_keyspace_has_the_member() throws Exception {
    registerFounders();
    Configuration both = Configuration.of(List.of(SELF, new NodeId(2)));
    var _ = addLearner();
    var _ =
        cluster
            .submit(new MemberCommand.Remove(Long.MAX_VALUE, 2, false).encode())
            .get(20, TimeUnit.SECONDS);
    assertThat(remove(2)).isEqualTo(MemberAnswer.Refusal.NOT_FOUND);
    keyspaces = List.of(node.host(ORDERS, both, new DecisionLogMachine()));
    assertThat(errorOf(remove(2))).contains("were changed", "keyspace orders");
  }

  private MemberAnswer remove(long id) throws Exception {
    CompletableFuture<Outcome<MemberAnswer>> answer = new CompletableFuture<>();
    waitingBriefly.remove(id, answer::complete);
    return answer.get(20, TimeUnit.SECONDS).orElseThrow();
  }

  private MemberAnswer addLearner() throws Exception {
    CompletableFuture<Outcome<MemberAnswer>> answer = new CompletableFuture<>();
    waitingBriefly.add(List.of(HttpUrl.parse("http://b:1", "url")), true, answer::complete);
    return answer.get(20, TimeUnit.SECONDS).orElseThrow();
  }

  private static String errorOf(MemberAnswer answer) {
    return switch (answer) {
      case MemberAnswer.NoLeader noLeader -> MemberErrors.of(noLeader).toString();
      case MemberAnswer.Draining draining -> MemberErrors.of(draining).toString();
      case MemberAnswer.NotFollowed delays -> MemberErrors.of(delays).toString();
      default -> throw new AssertionError(answer);
    };
  }
}

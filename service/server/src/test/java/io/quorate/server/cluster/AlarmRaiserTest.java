package io.quorate.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.net.HostPort;
import io.quorate.net.tls.Tls;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Group;
import io.quorate.runtime.LiveNode;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.Outcome;
import io.quorate.server.cluster.AlarmList.Alarm;
import io.quorate.server.cluster.AlarmRaiser.Problems;
import io.quorate.transaction.NodeScheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AlarmRaiserTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId OTHER = new NodeId(2);
  private static final Alarm NO_SPACE = new Alarm(1, AlarmList.Type.NOSPACE);
  private static final Alarm CORRUPT = new Alarm(2, AlarmList.Type.CORRUPT);
  private static final Alarm UNKNOWN = new Alarm(3, AlarmList.Type.CORRUPT);
  private static final Problems NONE = new Problems(0, false, Set.of());

  @TempDir private Path folder;

  private final ClusterState state = new ClusterState();
  private LiveNode node;
  private Group<ClusterState, ClusterAnswer> cluster;
  private boolean allKnowAlarms = true;

  @BeforeEach
  void start() {
    start(NodeOptions.DEFAULT);
  }

  private void start(NodeOptions options) {
    node =
        LiveNode.openWithoutSyncs(
            new LiveNode.Settings(
                folder,
                1,
                SELF,
                Map.of(SELF, List.of(new HostPort("127.0.0.1", 1))),
                List.of(),
                Tls.none(),
                options));
    cluster = node.host(1, state);
    node.start();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private AlarmRaiser raiser(boolean disarms) {
    return new AlarmRaiser(
        state,
        cluster,
        new FeatureSupport(() -> allKnowAlarms, new NodeScheduler(node)),
        disarms,
        (_, _) -> {});
  }

  /// Calls the raiser as often as it needs, and returns the active alarms. A command without effect
  /// has its outcome after those of the raiser.
  private Set<Alarm> alarmsAfter(AlarmRaiser raiser, Problems problems) throws Exception {
    for (int i = 0; i < 4; i++) {
      node.handle()
          .loop()
          .call(() -> {
            raiser.reconcile(problems);
            return true;
          });
      disarm(UNKNOWN);
    }
    return state.alarms().alarms();
  }

  /// Repeats the command while the node has no room for it, since another one is not finished.
  private void disarm(Alarm alarm) throws Exception {
    Outcome<ClusterAnswer> outcome;
    do {
      outcome = cluster.submit(new AlarmCommand(alarm, false).encode()).get(20, TimeUnit.SECONDS);
    } while (outcome instanceof Outcome.Refused<ClusterAnswer>);
  }

  @Test
  void a_refusal_activates_an_alarm_that_stays() throws Exception {
    AlarmRaiser raiser = raiser(false);
    assertThat(alarmsAfter(raiser, NONE)).isEmpty();
    assertThat(alarmsAfter(raiser, new Problems(1, true, Set.of()))).containsExactly(NO_SPACE);
    assertThat(alarmsAfter(raiser, new Problems(1, false, Set.of()))).containsExactly(NO_SPACE);
  }

  @Test
  void only_another_refusal_activates_a_removed_alarm_again() throws Exception {
    AlarmRaiser raiser = raiser(false);
    var _ = alarmsAfter(raiser, new Problems(1, true, Set.of()));
    disarm(NO_SPACE);
    assertThat(alarmsAfter(raiser, new Problems(1, true, Set.of()))).isEmpty();
    assertThat(alarmsAfter(raiser, new Problems(2, true, Set.of()))).containsExactly(NO_SPACE);
  }

  @Test
  void a_refusal_activates_its_alarm_as_soon_as_all_members_know_alarms() throws Exception {
    AlarmRaiser raiser = raiser(false);
    allKnowAlarms = false;
    Problems full = new Problems(1, true, Set.of());
    assertThat(alarmsAfter(raiser, full)).isEmpty();
    allKnowAlarms = true;
    assertThat(alarmsAfter(raiser, full)).containsExactly(NO_SPACE);
  }

  /// The node accepts one request at a time, and one waits for a member that does not exist.
  @Test
  void a_refusal_activates_no_alarm_later_if_that_fails_at_first() throws Exception {
    stop();
    start(
        NodeOptions.DEFAULT.withRequestsMax(1, 1 << 24).withRequestTimeout(Duration.ofMillis(500)));
    disarm(UNKNOWN); // waits for the leader
    Group<ClusterState, ClusterAnswer> withoutQuorum =
        node.handle()
            .loop()
            .call(() -> node.host(2, Configuration.of(List.of(SELF, OTHER)), new ClusterState()));
    AlarmRaiser raiser = raiser(false);
    Problems problems = new Problems(1, true, Set.of());
    var waiting = withoutQuorum.submit(new AlarmCommand(UNKNOWN, false).encode());
    node.handle()
        .loop()
        .call(() -> {
          raiser.reconcile(problems);
          return true;
        });
    assertThat(waiting.get(20, TimeUnit.SECONDS)).isNotInstanceOf(Outcome.Done.class);
    assertThat(alarmsAfter(raiser, problems)).isEmpty();
    assertThat(alarmsAfter(raiser, new Problems(2, true, Set.of()))).containsExactly(NO_SPACE);
  }

  @Test
  void a_replica_that_differs_activates_one_alarm_until_it_is_repaired() throws Exception {
    AlarmRaiser raiser = raiser(false);
    Problems differing = new Problems(0, false, Set.of(OTHER));
    assertThat(alarmsAfter(raiser, differing)).containsExactly(CORRUPT);
    disarm(CORRUPT);
    assertThat(alarmsAfter(raiser, differing)).isEmpty();
    assertThat(alarmsAfter(raiser, NONE)).isEmpty();
    assertThat(alarmsAfter(raiser, differing)).containsExactly(CORRUPT);
  }

  @Test
  void alarms_end_with_their_causes_if_the_server_disarms_them() throws Exception {
    AlarmRaiser raiser = raiser(true);
    assertThat(alarmsAfter(raiser, new Problems(1, true, Set.of(OTHER))))
        .containsExactly(NO_SPACE, CORRUPT);
    assertThat(alarmsAfter(raiser, new Problems(1, false, Set.of()))).isEmpty();
  }

  @Test
  void the_alarm_of_a_former_member_ends_as_well() throws Exception {
    Member self = Member.added(SELF.value(), List.of("http://a:1"), false);
    var _ =
        cluster
            .submit(new MemberCommand.FoundCluster(List.of(self)).encode())
            .get(20, TimeUnit.SECONDS);
    var _ = cluster.submit(new AlarmCommand(CORRUPT, true).encode()).get(20, TimeUnit.SECONDS);
    assertThat(alarmsAfter(raiser(false), NONE)).containsExactly(CORRUPT);
    assertThat(alarmsAfter(raiser(true), NONE)).isEmpty();
  }

  @Test
  void nothing_is_written_that_a_member_does_not_know() throws Exception {
    allKnowAlarms = false;
    Problems all = new Problems(1, false, Set.of(OTHER));
    AlarmRaiser raiser = raiser(false);
    assertThat(alarmsAfter(raiser, all)).isEmpty();
    allKnowAlarms = true;
    assertThat(alarmsAfter(raiser, all))
        .as("without the old refusal, whose cause is gone")
        .containsExactly(CORRUPT);
    assertThat(alarmsAfter(raiser, new Problems(2, true, Set.of(OTHER))))
        .containsExactly(NO_SPACE, CORRUPT);
  }
}

package io.quorate.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.net.HostPort;
import io.quorate.net.tls.Tls;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.Event.ChangeRefused;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.event.EventDelivery;
import io.quorate.runtime.event.NodeEvent;
import io.quorate.runtime.event.NodeEvent.GroupHosted;
import io.quorate.runtime.event.NodeEvent.LeaderElected;
import io.quorate.runtime.event.NodeEvent.MembersChanged;
import io.quorate.runtime.event.NodeEvent.PeerConnected;
import io.quorate.runtime.event.NodeEvent.PeerDisconnected;
import io.quorate.runtime.event.NodeEvents;
import io.quorate.testsupport.FreePorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Changes the members of a group whose nodes use real disks and sockets.
@Timeout(60)
class LiveMembersTest {
  private static final long GROUP = 1;
  private static final NodeOptions OPTIONS =
      NodeOptions.DEFAULT.withEngineOptions(
          EngineOptions.DEFAULT.withTimeouts(Duration.ofMillis(300), Duration.ofMillis(30)));

  @TempDir private Path folder;
  private final Map<NodeId, List<HostPort>> places = new TreeMap<>();
  private final Map<NodeId, LiveNode> nodes = new TreeMap<>();
  private final Map<NodeId, Group<Notes, Integer>> groups = new TreeMap<>();

  @AfterEach
  void close() {
    nodes.values().forEach(LiveNode::close);
  }

  @Test
  void a_group_keeps_its_state_when_all_members_are_replaced() throws Exception {
    start(1, false);
    put("a");
    for (int joining : new int[] {2, 3, 4, 5, 6}) {
      start(joining, true);
      nodes.values().forEach(node -> places.forEach(node::locate));
    }
    change(1, 2, 3);
    put("b");
    // A member that has never connected is not told that it was removed.
    await(() ->
        groups.values().stream()
                .filter(group -> group.status().appliedIndex() == leader().status().appliedIndex())
                .count()
            == 3);
    change(4, 5, 6);
    for (long removed = 1; removed <= 3; removed++) {
      LiveNode node = leave(removed);
      node.removal().get(20, TimeUnit.SECONDS);
      node.close();
    }
    put("c");
    for (long each = 4; each <= 6; each++) {
      leave(each).close();
    }
    for (int again : new int[] {4, 5, 6}) {
      start(again, true); // it remembers where the others are
    }
    put("d");
    assertThat(read()).containsExactly("a", "b", "c", "d");
  }

  /// After its start it applies its removal before it receives the entry that adds it again.
  @Test
  void a_removed_node_that_is_added_again_continues_with_its_disk() throws Exception {
    start(1, false);
    start(2, true);
    nodes.values().forEach(node -> places.forEach(node::locate));
    change(1, 2);
    change(1);
    LiveNode removed = leave(2);
    removed.removal().get(20, TimeUnit.SECONDS);
    removed.close();
    for (int i = 0; i < 12; i++) {
      put("a".repeat(500_000)); // more than a message contains
    }
    change(Configuration.of(List.of(new NodeId(1))).withLearners(List.of(new NodeId(2))));
    start(2, true);
    LiveNode back = Optional.ofNullable(nodes.get(new NodeId(2))).orElseThrow();
    Group<Notes, Integer> group = Optional.ofNullable(groups.get(new NodeId(2))).orElseThrow();
    await(() -> group.status().appliedIndex() == leader().status().appliedIndex());
    LockSupport.parkNanos(OPTIONS.engineOptions().electionTimeout().multipliedBy(2).toNanos());
    assertThat(back.removal()).isNotDone();
  }

  /// It needs the log from the new leader, but the address of that leader is only in the log.
  @Test
  void a_node_learns_the_address_of_a_new_leader_from_its_peers() throws Exception {
    start(1, false);
    start(2, true);
    start(3, true);
    nodes.values().forEach(node -> places.forEach(node::locate));
    change(1, 2, 3);
    leave(3).close();
    NodeId added = new NodeId(4);
    start(4, true, OPTIONS.withLeaderPriority(100));
    nodes.values().forEach(node -> places.forEach(node::locate));
    change(2, 3, 4);
    leave(1).close();
    await(() -> leads(Optional.ofNullable(groups.get(added)).orElseThrow()));
    put("a");

    start(3, true);
    LiveNode back = Optional.ofNullable(nodes.get(new NodeId(3))).orElseThrow();
    await(() -> back.handle().loop().call(back.handle()::hasOneWayPeer));
    assertThat(back.addresses()).doesNotContainKey(added);
    back.handle().suggest(places);
    leave(2).close();
    put("b");
    assertThat(read()).containsExactly("a", "b");
    assertThat(back.handle().loop().call(back.handle()::hasOneWayPeer)).isFalse();
  }

  /// All members have to answer, but its disk does not contain the address of the new one.
  @Test
  void a_damaged_disk_is_rebuilt_although_a_member_was_added_meanwhile() throws Exception {
    start(1, false);
    start(2, true);
    start(3, true);
    nodes.values().forEach(node -> places.forEach(node::locate));
    change(1, 2, 3);
    put("a".repeat(10_000));
    put("b");
    await(() ->
        Optional.ofNullable(groups.get(new NodeId(3))).orElseThrow().status().engine().commitIndex()
            == leader().status().engine().commitIndex());
    leave(3).close();
    start(4, true);
    nodes.values().forEach(node -> places.forEach(node::locate));
    change(1, 2, 3, 4);

    damage(folder.resolve("node3").resolve("0000000000000001.wal"));
    start(3, true);
    leave(2).close();
    put("c");
    assertThat(read()).endsWith("b", "c");
  }

  private static void damage(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      var _ = channel.write(ByteBuffer.wrap(new byte[] {1, 2, 3}), 5000);
    }
  }

  /// An election would take longer than the transfer, also on a busy machine.
  @Test
  void a_stopping_node_transfers_its_leadership() throws Exception {
    NodeOptions patient =
        NodeOptions.DEFAULT.withEngineOptions(
            EngineOptions.DEFAULT.withTimeouts(Duration.ofSeconds(10), Duration.ofMillis(30)));
    start(1, false, patient);
    start(2, true, patient);
    start(3, true, patient);
    nodes.values().forEach(node -> places.forEach(node::locate));
    change(1, 2, 3);
    put("a");
    Group<Notes, Integer> former = leader();
    LiveNode stops = Optional.ofNullable(nodes.get(former.status().engine().self())).orElseThrow();
    stops.handOver();
    assertThat(leads(former)).isFalse();
    assertThat(former.status().engine().leader()).as("without an election timeout").isPresent();
    put("b");
  }

  @Test
  void events_of_a_node_can_be_subscribed() throws Exception {
    NodeId self = new NodeId(1);
    NodeId other = new NodeId(2);
    start(1, false);
    LiveNode node = Optional.ofNullable(nodes.get(self)).orElseThrow();
    put("a");
    start(2, true);
    nodes.values().forEach(each -> places.forEach(each::locate));
    change(1, 2);
    List<NodeEvent> seen = new ArrayList<>();
    try (NodeEvents.Reader reader = node.events().subscribe(() -> {}).orElseThrow()) {
      readUntil(reader, new PeerConnected(other), seen);
      assertThat(seen).startsWith(new GroupHosted(GROUP));
      assertThat(seen).contains(new LeaderElected(GROUP, 1, self));
      assertThat(seen).hasAtLeastOneElementOfType(MembersChanged.class);
      leave(2).close();
      readUntil(reader, new PeerDisconnected(other), seen);
    }
  }

  private static void readUntil(NodeEvents.Reader reader, NodeEvent last, List<NodeEvent> seen) {
    await(() -> {
      for (EventDelivery each : reader.next(100)) {
        seen.add(((EventDelivery.Delivered) each).event());
      }
      return seen.contains(last);
    });
  }

  private void start(int id, boolean joins) {
    start(id, joins, OPTIONS);
  }

  private void start(int id, boolean joins, NodeOptions options) {
    NodeId self = new NodeId(id);
    List<HostPort> at = places.computeIfAbsent(self, _ -> List.of(freePort()));
    Path directory = folder.resolve("node" + id);
    LiveNode.Settings settings =
        new LiveNode.Settings(directory, 7, self, Map.of(self, at), at, Tls.none(), options);
    LiveNode node = Files.exists(directory) ? LiveNode.open(settings) : LiveNode.found(settings);
    nodes.put(self, node);
    groups.put(self, joins ? node.join(GROUP, new Notes()) : node.host(GROUP, new Notes()));
    node.start();
  }

  private LiveNode leave(long id) {
    groups.remove(new NodeId(id));
    return Optional.ofNullable(nodes.remove(new NodeId(id))).orElseThrow();
  }

  private void put(String text) throws Exception {
    assertThat(leader().submit(Bytes.utf8(text)).get(10, TimeUnit.SECONDS))
        .isInstanceOf(Outcome.Done.class);
  }

  private List<String> read() throws Exception {
    var read = leader().query(Consistency.LINEARIZABLE, Notes::texts).get(10, TimeUnit.SECONDS);
    return read instanceof Outcome.Done<List<String>>(var texts, _) ? texts : List.of();
  }

  private void change(long... voters) {
    change(Configuration.of(Arrays.stream(voters).mapToObj(NodeId::new).toList()));
  }

  private void change(Configuration target) {
    await(() -> {
      Group<Notes, Integer> leader = leader();
      long basis = leader.status().engine().commitIndex();
      return leader.changeMembers(target, basis, false).join()
              instanceof Outcome.Done<Optional<ChangeRefused.Reason>>(var objection, _)
          && objection.isEmpty();
    });
  }

  private Group<Notes, Integer> leader() {
    await(() -> groups.values().stream().anyMatch(LiveMembersTest::leads));
    return groups.values().stream().filter(LiveMembersTest::leads).findFirst().orElseThrow();
  }

  private static boolean leads(Group<Notes, Integer> group) {
    return group.status().engine().leads();
  }

  static void await(BooleanSupplier condition) {
    long deadline = System.nanoTime() + Duration.ofSeconds(20).toNanos();
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime() - deadline).as("waited in vain").isNegative();
      LockSupport.parkNanos(1_000_000);
    }
  }

  static HostPort freePort() {
    return new HostPort("127.0.0.1", FreePorts.find(1).getFirst());
  }
}

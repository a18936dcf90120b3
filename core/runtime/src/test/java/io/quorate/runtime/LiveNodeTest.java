package io.quorate.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.memory.MemoryAccounts;
import io.quorate.memory.MemoryTable;
import io.quorate.memory.Share;
import io.quorate.net.HostPort;
import io.quorate.net.tls.Tls;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.runtime.LiveNode.Settings;
import io.quorate.runtime.Outcome.Done;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.runtime.Outcome.Refused;
import io.quorate.runtime.codec.SnapshotMetadata;
import io.quorate.runtime.event.NodeEvents;
import io.quorate.runtime.observation.Observation;
import io.quorate.runtime.observation.Observations;
import io.quorate.runtime.observation.Seen;
import io.quorate.runtime.recovery.RebuildGuide;
import io.quorate.wal.DirectoryInUseException;
import io.quorate.wal.FileDisk;
import io.quorate.wal.ForeignLogException;
import io.quorate.wal.snapshot.CopyRateLimit;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A node on a real disk and real sockets.
@Timeout(60)
class LiveNodeTest {
  private static final NodeId SELF = new NodeId(1);
  private static final long CLUSTER = 77;
  private static final long GROUP = 2;
  private static final Outcome<Integer> STOPPED = new Refused<>(Reason.STOPPED);

  @TempDir Path directory;

  @Test
  void a_command_is_charged_to_the_given_account_until_it_has_an_outcome() {
    MemoryAccounts memory = new MemoryAccounts(MemoryTable.ofHeap(1 << 30));
    try (LiveNode node =
        LiveNode.open(
            settings(CLUSTER, SELF),
            Map::of,
            _ -> Optional.empty(),
            RebuildGuide.NONE,
            memory,
            false)) {
      Group<Notes, Integer> group = node.host(GROUP, new Notes());
      node.start();
      // On the node's thread, where the command cannot end in between.
      var outcome =
          node.handle()
              .loop()
              .call(() -> {
                var submitted = group.submit(Bytes.utf8("foo"));
                assertThat(memory.of(Share.COMMANDS).bytes()).isEqualTo(3);
                return submitted;
              });
      assertThat(outcome.join()).isEqualTo(new Done<>(1, 2L));
      assertThat(memory.of(Share.COMMANDS).bytes()).isZero();
    }
  }

  @Test
  void all_groups_share_the_rate_limit_of_the_disk() {
    Set<CopyRateLimit> limits = new HashSet<>();
    class WithFiles extends Notes {
      @Override
      public void useFiles(StateFiles files) {
        limits.add(files.rateLimit());
      }
    }
    try (LiveNode node = LiveNode.found(settings(CLUSTER, SELF))) {
      var _ = node.host(GROUP, new WithFiles());
      var _ = node.host(GROUP + 1, new WithFiles());
    }
    assertThat(limits).hasSize(1).doesNotContain(CopyRateLimit.UNSHARED);
  }

  @Test
  void a_node_recovers_its_state_when_it_is_opened_again() {
    try (LiveNode node = LiveNode.found(settings(CLUSTER, SELF))) {
      Group<Notes, Integer> group = node.host(GROUP, new Notes());
      node.start();
      assertThat(group.submit(Bytes.utf8("foo")).join()).isEqualTo(new Done<>(1, 2L));
    }
    try (LiveNode node = LiveNode.open(settings(CLUSTER, SELF))) {
      Group<Notes, Integer> group = node.host(GROUP, new Notes());
      node.start();
      assertThat(group.query(Consistency.LINEARIZABLE, Notes::texts).join())
          .isEqualTo(new Done<>(List.of("foo"), 3L));
    }
  }

  /// For example because the disk stalls.
  @Test
  void a_stop_does_not_wait_for_ever() throws Exception {
    CountDownLatch end = new CountDownLatch(1);
    class Stalling extends Notes {
      @Override
      public Execution<Integer> begin(long index, Bytes command) {
        return new Execution.InBackground<>(
            () -> {
              awaitUninterruptibly(end);
              return 1;
            },
            result -> result);
      }
    }
    LiveNode node = LiveNode.open(settings(CLUSTER, SELF));
    Group<Notes, Integer> group = node.host(GROUP, new Stalling());
    node.start();
    CompletableFuture<Outcome<Integer>> command = group.submit(Bytes.utf8("foo"));
    while (group.status().lagEntries() == 0) {
      Thread.sleep(1);
    }
    node.close(Duration.ofMillis(50), Thread::new);
    assertThat(command).isCompletedWithValueMatching(Outcome.Unknown.class::isInstance);
    assertThatThrownBy(() -> LiveNode.open(settings(CLUSTER, SELF)))
        .hasStackTraceContaining(DirectoryInUseException.class.getSimpleName());
    end.countDown();
    awaitRelease();
  }

  @Test
  void a_callback_may_close_the_node() throws Exception {
    LiveNode node = LiveNode.found(settings(CLUSTER, SELF));
    Group<Notes, Integer> group = node.host(GROUP, new Notes());
    node.start();
    group.submit(Bytes.utf8("foo")).thenRun(node::close).join();
    awaitRelease();
  }

  @Test
  void a_node_can_be_closed_when_no_thread_can_be_started() {
    LiveNode node = LiveNode.open(settings(CLUSTER, SELF));
    node.close(Duration.ofSeconds(10), LiveNodeTest::threadThatCannotStart);
    LiveNode.open(settings(CLUSTER, SELF)).close();
  }

  @Test
  void a_node_can_be_closed_after_a_callback_could_not_start_a_thread() {
    LiveNode node = LiveNode.open(settings(CLUSTER, SELF));
    Runnable callback =
        () -> node.close(Duration.ofSeconds(10), LiveNodeTest::threadThatCannotStart);
    assertThatThrownBy(() -> CompletableFuture.runAsync(callback, node.handle().loop()).join())
        .hasCauseInstanceOf(OutOfMemoryError.class);
    node.close();
    LiveNode.open(settings(CLUSTER, SELF)).close();
  }

  private static Thread threadThatCannotStart(Runnable task) {
    return new Thread(task) {
      @Override
      public void start() {
        throw new OutOfMemoryError("a test");
      }
    };
  }

  private static void awaitUninterruptibly(CountDownLatch latch) {
    while (latch.getCount() > 0) {
      try {
        latch.await();
      } catch (InterruptedException _) {
        // A disk is not interrupted either.
      }
    }
  }

  /// Waits until another node can use the directory.
  private void awaitRelease() throws InterruptedException {
    while (true) {
      try {
        LiveNode.open(settings(CLUSTER, SELF)).close();
        return;
      } catch (RuntimeException _) {
        Thread.sleep(10);
      }
    }
  }

  /// See [io.quorate.runtime.recovery.RecoveredState]: the node had fetched a snapshot, and crashed
  /// before the first record of the group was durable.
  @Test
  void a_node_can_host_a_group_of_which_it_has_only_a_snapshot() throws IOException {
    Configuration alone = Configuration.of(List.of(SELF));
    try (LiveNode node = LiveNode.found(settings(CLUSTER, SELF))) {
      Group<Notes, Integer> first = node.host(GROUP, new Notes());
      node.start();
      assertThat(first.submit(Bytes.utf8("foo")).join()).isEqualTo(new Done<>(1, 2L));
    }
    try (FileDisk disk = FileDisk.open(directory)) {
      SnapshotMetadata metadata = new SnapshotMetadata(new SnapshotHead(1, 10, alone), 0, 0);
      SnapshotStore.open(disk).write(7, 10, metadata.encode(), out -> out.write(1));
    }
    try (LiveNode node = LiveNode.open(settings(CLUSTER, SELF))) {
      Group<Notes, Integer> second = node.host(7, alone, new Notes());
      node.host(GROUP, new Notes());
      node.start();
      assertThat(second.submit(Bytes.utf8("bar")).join()).isEqualTo(new Done<>(1, 2L));
    }
  }

  @Test
  void groups_can_be_hosted_and_dropped_while_the_node_runs() {
    Configuration alone = Configuration.of(List.of(SELF));
    try (LiveNode node = LiveNode.found(settings(CLUSTER, SELF))) {
      Group<Notes, Integer> first = node.host(GROUP, new Notes());
      node.start();
      Group<Notes, Integer> second = node.host(7, alone, new Notes());
      assertThat(second.submit(Bytes.utf8("foo")).join()).isEqualTo(new Done<>(1, 2L));
      node.drop(7);
      assertThat(second.submit(Bytes.utf8("bar")).join()).isEqualTo(STOPPED);
      assertThat(second.query(Consistency.LINEARIZABLE, Notes::texts).join())
          .isEqualTo(new Refused<>(Reason.STOPPED));
      assertThat(first.submit(Bytes.utf8("foo")).join()).isEqualTo(new Done<>(1, 2L));
    }
    try (LiveNode node = LiveNode.open(settings(CLUSTER, SELF))) {
      Group<Notes, Integer> first = node.host(GROUP, new Notes());
      node.start();
      assertThat(node.handle().groups().hasDropped(7)).isTrue();
      assertThat(node.handle().groups().hasDropped(GROUP)).isFalse();
      assertThat(first.submit(Bytes.utf8("bar")).join()).isEqualTo(new Done<>(2, 4L));
    }
  }

  @Test
  void groups_keep_their_engine_after_a_restart() {
    Configuration alone = Configuration.of(List.of(SELF));
    for (int life = 1; life <= 2; life++) {
      try (LiveNode node = LiveNode.open(settings(CLUSTER, SELF))) {
        Group<Notes, Integer> raft = node.host(GROUP, new Notes());
        Group<Notes, Integer> paxos = node.host(7, new EngineKind.MultiPaxos(), alone, new Notes());
        node.start();
        for (Group<Notes, Integer> group : List.of(raft, paxos)) {
          Outcome<Integer> outcome = group.submit(Bytes.utf8("foo")).join();
          assertThat(outcome).isInstanceOf(Done.class);
          assertThat(((Done<Integer>) outcome).result()).as("notes in all lives").isEqualTo(life);
        }
      }
    }
    try (LiveNode node = LiveNode.open(settings(CLUSTER, SELF))) {
      assertThatThrownBy(() -> node.host(7, alone, new Notes()))
          .hasMessageContaining(
              "the log of group 7 was written by engine multi-paxos, but raft is configured");
    }
  }

  @Test
  @SuppressWarnings("deprecation") // as in existing programs
  void a_program_can_read_the_events_of_a_node_under_their_former_names() {
    try (LiveNode node = LiveNode.found(settings(CLUSTER, SELF))) {
      Group<Notes, Integer> group = node.host(GROUP, new Notes());
      node.start();
      assertThat(group.submit(Bytes.utf8("foo")).join()).isEqualTo(new Done<>(1, 2L));
      try (Observations.Reader reader = node.observations().read(() -> {}).orElseThrow()) {
        assertThat(reader.next(100))
            .extracting(seen -> seen instanceof Seen.Observed observed ? observed.what() : seen)
            .contains(
                new Observation.GroupHosted(GROUP), new Observation.LeaderElected(GROUP, 1, SELF));
      }
    }
  }

  /// Otherwise it would continue without ever shortening its log.
  @Test
  void a_node_stops_when_a_callback_of_background_work_throws() {
    Settings settings =
        settings(CLUSTER, SELF)
            .withOptions(
                NodeOptions.DEFAULT.withSnapshots(SnapshotOptions.DEFAULT.withEveryCommands(3)));
    try (LiveNode node = LiveNode.open(settings)) {
      Group<Notes, Integer> group = node.host(GROUP, new Notes());
      AtomicReference<NodeEvents.Reader> reader = new AtomicReference<>();
      Runnable news =
          () -> {
            if (reader.get().next(100).toString().contains("SnapshotTaken")) {
              throw new IllegalStateException("cannot deal with it");
            }
          };
      node.handle()
          .loop()
          .call(() -> {
            reader.set(node.events().subscribe(news).orElseThrow());
            return true;
          });
      node.start();
      for (int i = 0; i < 3; i++) {
        var _ = group.submit(Bytes.utf8("note")).join();
      }
      assertThat(node.failure().orTimeout(20, TimeUnit.SECONDS).join())
          .hasMessage("cannot deal with it");
    }
  }

  @Test
  void a_node_that_stops_names_the_command_that_its_state_machine_cannot_apply() {
    final class Failing extends Notes {
      @Override
      public Integer apply(long index, Bytes command) {
        throw new IllegalStateException("no such account");
      }
    }

    try (LiveNode node = LiveNode.found(settings(CLUSTER, SELF))) {
      Group<Notes, Integer> group = node.host(GROUP, new Failing());
      node.start();
      var _ = group.submit(Bytes.utf8("note"));
      assertThat(node.failure().orTimeout(20, TimeUnit.SECONDS).join())
          .hasMessage(
              "%s, the state machine of group %d, cannot apply the command at index 2, 'note':"
                  + " java.lang.IllegalStateException: no such account",
              Failing.class.getName(), GROUP);
    }
  }

  @Test
  void nodes_are_numbered_in_the_order_of_their_addresses() {
    LiveNode.Settings settings = LiveNode.Settings.of(directory, 2, "a:7000", "[::1]:7000");
    assertThat(settings.self()).isEqualTo(new NodeId(2));
    assertThat(settings.cluster()).isEqualTo(1);
    assertThat(settings.withCluster(7).cluster()).isEqualTo(7);
    assertThat(settings.listen()).containsExactly(new HostPort("::1", 7000));
    assertThat(settings.members())
        .containsOnly(
            Map.entry(new NodeId(1), List.of(new HostPort("a", 7000))),
            Map.entry(new NodeId(2), List.of(new HostPort("::1", 7000))));
    assertThatThrownBy(() -> LiveNode.Settings.of(directory, 0, "a:7000"))
        .hasMessage("node 0 is not one of the members [1]");
    assertThatThrownBy(() -> LiveNode.Settings.of(directory, 1, "a"))
        .hasMessage("'a' is not of the form host:port");
    assertThatThrownBy(() -> LiveNode.Settings.of(directory, 1, "a:7000", "a:7000"))
        .hasMessage("two nodes have the address a:7000");
  }

  /// The other node of two is missing.
  @Test
  void a_request_ends_after_the_time_that_was_set() {
    NodeOptions impatient = NodeOptions.DEFAULT.withRequestTimeout(Duration.ofMillis(100));
    Map<NodeId, List<HostPort>> members = Map.of(SELF, List.of(), new NodeId(99), List.of());
    Settings alone =
        new Settings(directory, CLUSTER, SELF, members, List.of(), Tls.none(), impatient);
    try (LiveNode node = LiveNode.open(alone)) {
      Group<Notes, Integer> group = node.host(GROUP, new Notes());
      node.start();
      assertThat(group.submit(Bytes.utf8("note")).orTimeout(5, TimeUnit.SECONDS).join())
          .isEqualTo(new Outcome.Refused<>(Outcome.Reason.NO_LEADER));
    }
  }

  @Test
  void only_the_outcome_of_an_executed_command_has_a_result() {
    assertThat(new Outcome.Done<>("ada", 7).orElseThrow()).isEqualTo("ada");
    assertThatThrownBy(() -> new Outcome.Refused<>(Outcome.Reason.NO_LEADER).orElseThrow())
        .hasMessage("refused: NO_LEADER");
    assertThatThrownBy(() -> new Outcome.Unknown<>(Outcome.Doubt.TIMED_OUT).orElseThrow())
        .hasMessage("it may have been executed or not: TIMED_OUT");
  }

  @Test
  void a_directory_is_used_by_one_node_at_a_time() {
    try (LiveNode _ = LiveNode.open(settings(CLUSTER, SELF))) {
      assertThatThrownBy(() -> LiveNode.open(settings(CLUSTER, SELF)))
          .isInstanceOf(DirectoryInUseException.class)
          .hasMessageContaining(directory.toString());
    }
  }

  @Test
  void the_directory_of_another_node_or_cluster_is_refused_and_left_alone() {
    LiveNode.open(settings(CLUSTER, SELF)).close();
    assertThatThrownBy(() -> LiveNode.open(settings(CLUSTER, new NodeId(2))))
        .isInstanceOf(ForeignLogException.class)
        .hasMessageContaining(directory.toString());
    assertThatThrownBy(() -> LiveNode.open(settings(78, SELF)))
        .isInstanceOf(ForeignLogException.class);
    LiveNode.open(settings(CLUSTER, SELF)).close();
  }

  @Test
  void a_single_node_with_a_damaged_disk_fails_with_instructions() throws IOException {
    try (LiveNode node = LiveNode.found(settings(CLUSTER, SELF))) {
      Group<Notes, Integer> group = node.host(GROUP, new Notes());
      node.start();
      assertThat(group.submit(Bytes.utf8("foo")).join()).isInstanceOf(Done.class);
    }
    Path manifest = directory.resolve("manifest");
    Files.delete(manifest);
    assertThatThrownBy(() -> LiveNode.open(settings(CLUSTER, SELF)))
        .hasMessageStartingWith("%s is damaged at byte 0: ", manifest)
        .hasMessageContaining("restore its directory");
  }

  @Test
  void an_error_names_a_directory_that_cannot_be_created() throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "in the way");
    Settings settings =
        new Settings(
            file.resolve("data"),
            CLUSTER,
            SELF,
            members(SELF),
            List.of(),
            Tls.none(),
            NodeOptions.DEFAULT);
    assertThatThrownBy(() -> LiveNode.open(settings))
        .isInstanceOf(UncheckedIOException.class)
        .hasMessageContaining(file.toString());
  }

  @Test
  void a_node_must_be_one_of_the_members() {
    assertThatThrownBy(() ->
            new Settings(
                directory,
                CLUSTER,
                SELF,
                members(new NodeId(2)),
                List.of(),
                Tls.none(),
                NodeOptions.DEFAULT))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("node 1 is not one of the members [2]");
  }

  @Test
  void an_error_names_an_address_that_is_in_use() throws IOException {
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      HostPort taken = new HostPort("127.0.0.1", other.getLocalPort());
      Settings settings =
          new Settings(
              directory,
              CLUSTER,
              SELF,
              members(SELF),
              List.of(taken),
              Tls.none(),
              NodeOptions.DEFAULT);
      try (LiveNode node = LiveNode.open(settings)) {
        assertThatThrownBy(node::start)
            .isInstanceOf(UncheckedIOException.class)
            .hasMessageContaining(taken.toString());
      }
    }
  }

  /// Requests that are submitted while the node closes end, too.
  @Test
  void every_request_ends_when_the_node_is_closed() throws InterruptedException {
    LiveNode node = LiveNode.found(settings(CLUSTER, SELF));
    Group<Notes, Integer> group = node.host(GROUP, new Notes());
    node.start();
    assertThat(group.submit(Bytes.utf8("foo")).join()).isInstanceOf(Done.class);

    CountDownLatch running = new CountDownLatch(4);
    List<CompletableFuture<Void>> clients =
        IntStream.range(0, 4)
            .mapToObj(_ ->
                CompletableFuture.runAsync(
                    () -> submitUntilStopped(group, running), Thread::startVirtualThread))
            .toList();
    running.await();
    node.close();
    CompletableFuture.allOf(clients.toArray(CompletableFuture[]::new)).join();
  }

  private static void submitUntilStopped(Group<Notes, Integer> group, CountDownLatch running) {
    for (int i = 0; ; i++) {
      if (i == 10) {
        running.countDown();
      }
      CompletableFuture<Outcome<Integer>> outcome = group.submit(Bytes.utf8("bar"));
      if (outcome.orTimeout(15, TimeUnit.SECONDS).join().equals(STOPPED)) {
        return;
      }
    }
  }

  private Settings settings(long cluster, NodeId self) {
    return new Settings(
        directory, cluster, self, members(self), List.of(), Tls.none(), NodeOptions.DEFAULT);
  }

  private static Map<NodeId, List<HostPort>> members(NodeId only) {
    return Map.of(only, List.of());
  }
}

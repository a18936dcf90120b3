package io.quorate.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.port.Ports;
import io.quorate.runtime.recovery.EntryIndex;
import io.quorate.wal.RecordLocation;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// Six groups of which a member lacks entries. Each read has a MiB.
class LogReadsTest {
  private static final NodeId MEMBER = new NodeId(2);
  private static final long TIMEOUT =
      NodeOptions.DEFAULT.engineOptions().electionTimeout().toNanos();

  private final class GroupLog implements LogReads.Source {
    long acknowledged;
    boolean isReadable = true;

    @Override
    public void send(NodeId member, long first, Consumer<List<EntryIndex.Extent>> done) {
      begun.add(first);
      var extent = new EntryIndex.Extent(first, 5, 1 << 20, RecordLocation.somewhereIn(1));
      running.add(() -> done.accept(isReadable ? List.of(extent) : List.of()));
    }

    @Override
    public boolean hasAcknowledged(NodeId member, long index) {
      return acknowledged >= index;
    }
  }

  private static final class NoBackground implements Ports.Background {
    @Override
    public <T> void run(Callable<T> work, Consumer<T> done) {
      throw new AssertionError("the groups read nothing");
    }
  }

  private final List<GroupLog> groups = new ArrayList<>();
  private final List<Long> begun = new ArrayList<>();
  private final ArrayDeque<Runnable> running = new ArrayDeque<>();
  private final LogReads reads;

  LogReadsTest() throws IOException {
    Ports ports =
        new Ports(
            (_, _) -> false,
            (_, _) -> {},
            SnapshotStore.open(new MemoryDisk()),
            new NoBackground(),
            new SplittableRandom(1),
            () -> {});
    reads = new LogReads(new NodeContext(new NodeId(1), NodeOptions.DEFAULT, ports), ports.log());
    for (long first = 10; first <= 60; first += 10) {
      groups.add(new GroupLog());
      reads.request(groups.getLast(), MEMBER, first);
    }
  }

  @Test
  void all_groups_share_a_window_that_acknowledgements_open() {
    groups.get(1).acknowledged = 23;
    completeReads();
    assertThat(begun).containsExactly(10L, 20L, 30L, 40L);

    groups.get(1).acknowledged = 24;
    completeReads();
    assertThat(begun).containsExactly(10L, 20L, 30L, 40L, 50L);
  }

  @Test
  void lost_entries_leave_the_window_after_an_election_timeout() {
    completeReads();
    assertThat(reads.run(TIMEOUT - 1)).isEqualTo(TIMEOUT);
    assertThat(running).isEmpty();

    var _ = reads.run(TIMEOUT);
    assertThat(running).hasSize(1);
  }

  @Test
  void failed_reads_take_no_room() {
    groups.forEach(group -> group.isReadable = false);
    completeReads();

    assertThat(begun).hasSize(6);
    assertThat(reads.run(0)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void a_hung_read_delays_only_its_member_and_takes_one_thread() {
    var _ = reads.run(0);
    reads.request(groups.getFirst(), new NodeId(3), 77);
    var _ = reads.run(10 * TIMEOUT);

    assertThat(begun).containsExactly(10L, 77L);
  }

  @Test
  void a_repeated_request_keeps_its_turn_and_causes_no_second_read() {
    groups.forEach(group -> group.acknowledged = Long.MAX_VALUE);
    var _ = reads.run(0);
    reads.request(groups.get(0), MEMBER, 10);
    reads.request(groups.get(1), MEMBER, 21);
    completeReads();

    assertThat(begun).containsExactly(10L, 21L, 30L, 40L, 50L, 60L);
  }

  private void completeReads() {
    var _ = reads.run(0);
    while (!running.isEmpty()) {
      running.remove().run();
      var _ = reads.run(0);
    }
  }
}

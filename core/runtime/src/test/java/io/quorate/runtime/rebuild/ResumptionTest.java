package io.quorate.runtime.rebuild;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.Inventory;
import io.quorate.runtime.codec.LogEnd;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ResumptionTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final NodeId THREE = new NodeId(3);
  private static final Configuration ALL = Configuration.of(List.of(ONE, TWO, THREE));

  private final SortedMap<NodeId, Inventory> disks = new TreeMap<>();

  @Test
  void the_most_complete_copy_resumes_when_all_members_have_answered() {
    disk(ONE, false, ALL, 9, 1);
    disk(THREE, true, ALL, 5, 5);
    assertThat(Resumption.decide(THREE, disks)).isEmpty();
    disk(TWO, true, ALL, 4, 4);
    assertThat(Resumption.decide(THREE, disks)).contains(new Resumption.Resume());
    assertThat(Resumption.decide(TWO, disks)).contains(new Resumption.Wait());
  }

  @Test
  void a_single_copy_waits_for_its_rebuild() {
    disk(ONE, false, ALL, 1);
    disk(TWO, false, ALL, 1);
    disk(THREE, true, ALL, 5);
    assertThat(Resumption.decide(THREE, disks)).contains(new Resumption.Wait());
  }

  @Test
  void no_copy_resumes_if_a_rebuild_would_discard_the_most_complete_log_of_a_group() {
    disk(ONE, false, ALL, 1, 1);
    disk(TWO, true, ALL, 9, 1);
    disk(THREE, true, ALL, 1, 2);
    assertThat(Resumption.decide(TWO, disks))
        .contains(
            new Resumption.Unsafe("node 3 has entries of group 2 that the nodes [1, 2] lack"));
  }

  @Test
  void no_copy_resumes_if_the_members_have_changed_between_the_copies() {
    disk(ONE, false, ALL, 9);
    disk(TWO, true, Configuration.of(List.of(TWO, THREE)), 5);
    disk(THREE, true, ALL, 4);
    assertThat(Resumption.decide(TWO, disks)).containsInstanceOf(Resumption.Unsafe.class);
  }

  @Test
  void a_later_ballot_does_not_make_up_for_missing_slots() {
    LogEnd gapped = new LogEnd(EngineName.MULTI_PAXOS, new Engine.Epoch(2), 0, 3, 9, ALL);
    assertThat(gapped.covers(new LogEnd(EngineName.MULTI_PAXOS, new Engine.Epoch(1), 0, 4, 4, ALL)))
        .isFalse();
  }

  private void disk(NodeId node, boolean isCopy, Configuration members, long... lastIndexes) {
    SortedMap<Long, LogEnd> logs = new TreeMap<>();
    for (long last : lastIndexes) {
      logs.put(
          logs.size() + 1L,
          new LogEnd(EngineName.RAFT, new Engine.Epoch(1), 0, last, last, members));
    }
    disks.put(
        node,
        new Inventory(
            isCopy, node.value(), new TreeSet<>(List.of(1L, 2L, 3L)), logs, new TreeSet<>()));
  }
}

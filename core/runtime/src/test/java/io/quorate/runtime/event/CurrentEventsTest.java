package io.quorate.runtime.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.event.EventDelivery.Delivered;
import io.quorate.runtime.event.NodeEvent.DiskFull;
import io.quorate.runtime.event.NodeEvent.DiskResumed;
import io.quorate.runtime.event.NodeEvent.DiskSpaceFreed;
import io.quorate.runtime.event.NodeEvent.DiskStalled;
import io.quorate.runtime.event.NodeEvent.EpochChanged;
import io.quorate.runtime.event.NodeEvent.GroupDropped;
import io.quorate.runtime.event.NodeEvent.GroupHosted;
import io.quorate.runtime.event.NodeEvent.LeaderElected;
import io.quorate.runtime.event.NodeEvent.LeaderLost;
import io.quorate.runtime.event.NodeEvent.LeaderTransferEnded;
import io.quorate.runtime.event.NodeEvent.LeaderTransferStarted;
import io.quorate.runtime.event.NodeEvent.MembersChanged;
import io.quorate.runtime.event.NodeEvent.PeerConnected;
import io.quorate.runtime.event.NodeEvent.PeerDisconnected;
import io.quorate.runtime.event.NodeEvent.ReplicasConsistent;
import io.quorate.runtime.event.NodeEvent.ReplicasDiverged;
import io.quorate.runtime.event.NodeEvent.SnapshotTaken;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class CurrentEventsTest {
  private static final NodeId TWO = new NodeId(2);
  private static final NodeId THREE = new NodeId(3);

  private final CurrentEvents current = new CurrentEvents();
  private long sequence;

  @Test
  void the_latest_event_of_each_subject_is_current() {
    MembersChanged members = new MembersChanged(1, 4, Configuration.of(List.of(TWO, THREE)));
    add(
        new GroupHosted(1),
        new MembersChanged(1, 0, Configuration.of(List.of(TWO))),
        new EpochChanged(1, 1),
        new LeaderElected(1, 1, TWO),
        new LeaderElected(2, 1, TWO),
        new PeerConnected(TWO),
        members,
        new SnapshotTaken(1, 4, 100),
        new LeaderLost(1, 2, TWO));
    assertThat(currentEvents())
        .containsExactly(
            new GroupHosted(1),
            new LeaderElected(2, 1, TWO),
            new PeerConnected(TWO),
            members,
            new LeaderLost(1, 2, TWO));
  }

  @Test
  void an_event_that_was_reversed_is_not_current() {
    add(
        new PeerConnected(TWO),
        new PeerConnected(THREE),
        new DiskFull(),
        new DiskStalled(),
        new ReplicasDiverged(1, 4, new TreeSet<>(List.of(TWO)), true),
        new LeaderTransferStarted(1, TWO));
    assertThat(currentEvents()).hasSize(6);
    add(
        new PeerDisconnected(TWO),
        new DiskSpaceFreed(),
        new DiskResumed(Duration.ofSeconds(1)),
        new ReplicasConsistent(1, 5),
        new LeaderTransferEnded(1, TWO, false));
    assertThat(currentEvents()).containsExactly(new PeerConnected(THREE));
  }

  @Test
  void dropping_a_group_removes_its_events() {
    add(
        new GroupHosted(1),
        new LeaderElected(1, 1, TWO),
        new PeerConnected(new NodeId(1)),
        new GroupDropped(1));
    assertThat(currentEvents()).containsExactly(new PeerConnected(new NodeId(1)));
  }

  private void add(NodeEvent... all) {
    for (NodeEvent event : all) {
      current.add(new Delivered(++sequence, Instant.EPOCH, event));
    }
  }

  private List<NodeEvent> currentEvents() {
    return current.between(0, sequence + 1).stream().map(Delivered::event).toList();
  }
}

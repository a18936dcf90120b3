package io.quorate.runtime.observation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Uses the deprecated types as existing programs do.
@SuppressWarnings("deprecation")
class ObservationsTest {
  private static final NodeId TWO = new NodeId(2);

  private static final List<Observation> ALL =
      List.of(
          new Observation.LeaderElected(1, 5, TWO),
          new Observation.LeaderLost(1, 5, TWO),
          new Observation.EpochEntered(1, 6),
          new Observation.TransferBegun(1, TWO),
          new Observation.TransferEnded(1, TWO, true),
          new Observation.MarginLost(1, Duration.ofMillis(3)),
          new Observation.GroupHosted(1),
          new Observation.GroupDropped(1),
          new Observation.MembersChanged(1, 7, Configuration.of(List.of(TWO))),
          new Observation.SnapshotTaken(1, 7, 100),
          new Observation.SnapshotSent(1, TWO, 7),
          new Observation.SnapshotInstalled(1, 7),
          new Observation.Diverged(1, 7, new TreeSet<>(List.of(TWO)), true),
          new Observation.Agreed(1, 8),
          new Observation.PeerConnected(TWO),
          new Observation.PeerLost(TWO),
          new Observation.DiskFull(),
          new Observation.DiskFreed(),
          new Observation.DiskStalled(),
          new Observation.DiskResumed(Duration.ofSeconds(1)));

  private final Observations observations =
      new Observations(InstantSource.fixed(Instant.EPOCH), ALL.size(), 1);

  @Test
  void a_program_reads_every_kind_of_event_under_its_former_name() {
    List<Observation> read = new ArrayList<>();
    try (Observations.Reader reader = observations.read(() -> {}).orElseThrow()) {
      ALL.forEach(observations::add);
      for (Seen seen : reader.next(100)) {
        switch (seen) {
          case Seen.Observed(var sequence, var at, var what) -> {
            read.add(what);
            assertThat(sequence).isEqualTo(read.size());
            assertThat(at).isEqualTo(Instant.EPOCH);
          }
          case Seen.Missed(var count) -> throw new AssertionError("missed " + count);
        }
      }
    }
    assertThat(read).isEqualTo(ALL);
    assertThat(read.stream().filter(Observation.OfGroup.class::isInstance)).hasSize(14);
  }

  @Test
  void a_slow_program_learns_how_many_events_it_missed() {
    ALL.forEach(observations::add);
    observations.add(new Observation.SnapshotInstalled(1, 9));
    try (Observations.Reader reader = observations.read(() -> {}).orElseThrow()) {
      assertThat(reader.next(1)).containsExactly(new Seen.Missed(1));
    }
  }
}

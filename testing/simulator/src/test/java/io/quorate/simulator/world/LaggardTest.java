package io.quorate.simulator.world;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.SnapshotOptions;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A member that needs a snapshot returns while the others write.
class LaggardTest {
  private static final Bytes NOTE = Bytes.utf8("x".repeat(1 << 10));

  /// A state of 2 MiB travels for two seconds. Meanwhile as much is written as makes another
  /// snapshot due, and the log keeps nothing that a snapshot covers.
  private static final NodeOptions SLOW =
      NodeOptions.DEFAULT
          .withEngineOptions(
              new EngineOptions(Duration.ofSeconds(1), Duration.ofMillis(100), 1, 16 << 20))
          .withSnapshots(new SnapshotOptions(64 << 10, Long.MAX_VALUE, 0, 0, 8, 1 << 20));

  @ParameterizedTest
  @EnumSource(EngineName.class)
  void a_follower_catches_up_although_its_snapshot_arrives_slowly(EngineName engine) {
    NoteGroups nodes = NoteGroups.withLargeSegments(EngineKind.of(engine), 1, SLOW);
    nodes.pass(Duration.ofSeconds(5));
    NodeId leader = nodes.leader(1).orElseThrow();
    NodeId laggard = NoteGroups.others(leader).findFirst().orElseThrow();
    nodes.isolate(laggard);
    write(nodes, leader, 2048, Duration.ZERO);
    nodes.endIsolation(laggard);

    write(nodes, leader, 2000, Duration.ofMillis(5));
    nodes.pass(Duration.ofMillis(100));
    assertThat(applied(nodes, laggard)).isEqualTo(applied(nodes, leader));
  }

  private static long applied(NoteGroups nodes, NodeId id) {
    return nodes.groups(id).getFirst().status().appliedIndex();
  }

  private static void write(NoteGroups nodes, NodeId leader, int notes, Duration apart) {
    for (int i = 0; i < notes; i++) {
      var _ = nodes.groups(leader).getFirst().submit(NOTE);
      nodes.pass(apart);
    }
  }
}

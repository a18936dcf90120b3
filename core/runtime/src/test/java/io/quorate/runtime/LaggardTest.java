package io.quorate.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.NodeId;
import java.time.Duration;
import java.util.List;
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
    Trio trio = new Trio(List.of(EngineKind.of(engine)), 1, _ -> SLOW);
    trio.pass(Duration.ofSeconds(5));
    NodeId leader = trio.leader(1).orElseThrow();
    NodeId laggard = Trio.NODES.stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
    trio.cut(laggard);
    write(trio, leader, 2048, Duration.ZERO);
    trio.heal();

    write(trio, leader, 2000, Duration.ofMillis(5));
    trio.pass(Duration.ofMillis(100));
    assertThat(applied(trio, laggard)).isEqualTo(applied(trio, leader));
  }

  private static long applied(Trio trio, NodeId id) {
    return trio.groups(id).getFirst().status().appliedIndex();
  }

  private static void write(Trio trio, NodeId leader, int notes, Duration apart) {
    for (int i = 0; i < notes; i++) {
      var _ = trio.groups(leader).getFirst().submit(NOTE);
      trio.pass(apart);
    }
  }
}

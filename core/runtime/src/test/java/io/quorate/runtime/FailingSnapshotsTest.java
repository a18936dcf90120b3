package io.quorate.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A state machine whose views cannot be written for a while.
final class FailingSnapshotsTest {
  @TempDir private Path folder;
  private volatile boolean fails = true;

  private final class Failing extends Notes {
    @Override
    public View view() {
      View view = super.view();
      return out -> {
        view.writeTo(out);
        if (fails) {
          throw new IOException("the export is busy");
        }
      };
    }
  }

  @Test
  void the_node_keeps_its_log_reports_the_failure_and_tries_again() throws Exception {
    try (EmbeddedNodes nodes = new EmbeddedNodes(folder, 1)) {
      try (LiveNode node = LiveNode.openWithoutSyncs(nodes.settings(1))) {
        Group<Failing, Integer> group = node.host(1, new Failing());
        node.start();
        group.submit(Bytes.utf8("a")).join().orElseThrow();

        assertThatThrownBy(() -> node.snapshot(1, Duration.ZERO))
            .isInstanceOf(TimeoutException.class);
        LiveMembersTest.await(() -> group.snapshotFailure().isPresent());
        assertThatThrownBy(() -> node.snapshot(1, Duration.ZERO))
            .hasMessageContaining("the export is busy");
        group.submit(Bytes.utf8("b")).join().orElseThrow();
        assertThat(group.status().snapshotIndex()).isZero();

        fails = false;
        LiveMembersTest.await(() -> group.status().snapshotIndex() > 0);
        assertThat(group.snapshotFailure()).isEmpty();
        assertThat(node.failure()).isNotDone();
      }
      nodes.found(1);
      assertThat(nodes.read(1, 1)).containsExactly("a", "b");
    }
  }
}

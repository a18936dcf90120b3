package io.quorate.runtime.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.NodeOptions;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class NodeContextTest {
  private final Queue<Runnable> running = new ArrayDeque<>();

  private final class QueuedBackground implements Ports.Background {
    @Override
    public <T> void run(Callable<T> work, Consumer<T> done) {
      running.add(() -> {
        FutureTask<T> task = new FutureTask<>(work);
        task.run();
        done.accept(task.resultNow());
      });
    }
  }

  private NodeContext newNode() throws IOException {
    Ports ports =
        new Ports(
            (_, _) -> false,
            (_, _) -> {},
            SnapshotStore.open(new MemoryDisk()),
            new QueuedBackground(),
            new SplittableRandom(1),
            () -> {});
    return new NodeContext(new NodeId(1), NodeOptions.DEFAULT, ports);
  }

  @Test
  void the_work_of_all_replicas_takes_turns_and_counts_while_it_waits() throws IOException {
    NodeContext node = newNode();
    NodeContext first = node.forReplica(false);
    NodeContext second = node.forReplica(false);
    List<String> done = new ArrayList<>();

    first.backgroundInTurn(
        () -> "a",
        result -> {
          done.add(result);
          first.backgroundInTurn(() -> "c", done::add);
        });
    second.backgroundInTurn(() -> "b", done::add);

    assertThat(second.hasBackgroundWork()).isTrue();
    for (int i = 0; i < 3; i++) {
      assertThat(running).hasSize(1);
      running.remove().run();
    }
    assertThat(done).containsExactly("a", "b", "c");
    assertThat(running).isEmpty();
    assertThat(first.hasBackgroundWork() || second.hasBackgroundWork()).isFalse();
  }

  @Test
  void all_waiting_work_can_begin_at_once_and_later_work_waits_for_all_of_it() throws IOException {
    NodeContext node = newNode();
    NodeContext first = node.forReplica(false);
    NodeContext second = node.forReplica(false);
    List<String> done = new ArrayList<>();
    List.of("a", "b", "c").forEach(name -> first.backgroundInTurn(() -> name, done::add));

    second.beginAllTurns();
    second.backgroundInTurn(() -> "d", done::add);

    for (int underWay : new int[] {3, 2, 1, 1}) {
      assertThat(running).hasSize(underWay);
      running.remove().run();
    }
    assertThat(done).containsExactly("a", "b", "c", "d");
  }
}

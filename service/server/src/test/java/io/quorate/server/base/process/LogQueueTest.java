package io.quorate.server.base.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

class LogQueueTest {
  /// Blocks in its first write until it is resumed.
  private static final class StalledOutput implements LogQueue.Output {
    final BlockingQueue<String> calls = new LinkedBlockingQueue<>();
    final CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    final CompletableFuture<Boolean> closed = new CompletableFuture<>();

    @Override
    public void write(String line) {
      calls.add(line.strip());
      resumed.join();
    }

    @Override
    public void reportDropped(long lines) {
      calls.add("dropped " + lines);
    }

    @Override
    public void reopen() {
      calls.add("reopen");
    }

    @Override
    public void close() {
      closed.complete(true);
    }
  }

  @Test
  void a_stalled_output_gets_the_newest_lines_and_the_number_of_the_others()
      throws InterruptedException {
    StalledOutput output = new StalledOutput();
    long before = LogQueue.dropped();
    try (LogQueue queue = LogQueue.start(output)) {
      queue.add("first");
      assertThat(output.calls.take()).isEqualTo("first");
      queue.reopen();
      for (int i = 0; i < 10; i++) {
        queue.add(i + " ".repeat(LogQueue.CHARACTERS_MAX / 4));
      }

      assertThat(LogQueue.dropped() - before).isEqualTo(7);
      assertThat(LogQueue.flushAll()).isFalse();
    } finally {
      output.resumed.complete(true);
    }
    output.closed.join();
    assertThat(output.calls).containsExactly("reopen", "dropped 7", "7", "8", "9");
  }
}

package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;

class QuorateLockRegistryTest {
  private final QuorateLockRegistry mine = registry();
  private final QuorateLockRegistry other = registry();

  private static QuorateLockRegistry registry() {
    return new QuorateLockRegistry(Contexts.SERVER.client(), "locks/", Duration.ofSeconds(10));
  }

  @Test
  void the_registry_of_the_context_excludes_other_instances() {
    Contexts.starter()
        .run(context -> {
          QuorateLockRegistry registry = context.getBean(QuorateLockRegistry.class);
          long token =
              registry.executeLocked(
                  "order",
                  () -> {
                    assertThat(other.obtain("order").tryLock()).isFalse();
                    return registry.fencingToken("order");
                  });
          other.executeLocked(
              "order", () -> assertThat(other.fencingToken("order")).isGreaterThan(token));
        });
  }

  @Test
  void all_locks_of_a_key_are_one_that_is_forgotten_after_its_use() throws Exception {
    mine.obtain(7).lock();
    assertThat(mine.obtain("7").tryLock()).isTrue();
    mine.obtain(7).unlock();
    assertThat(other.obtain(7).tryLock(50, TimeUnit.MILLISECONDS)).isFalse();
    mine.obtain(7).unlock();
    assertThat(List.of(mine.size(), other.size())).containsOnly(0);
    assertThatThrownBy(mine.obtain(7)::unlock).isInstanceOf(IllegalMonitorStateException.class);
  }

  @Test
  void another_thread_cannot_release_a_lock() {
    Lock lock = mine.obtain("owned");
    lock.lock();
    assertThatThrownBy(
            CompletableFuture.runAsync(lock::unlock, task -> new Thread(task).start())::join)
        .hasCauseInstanceOf(IllegalMonitorStateException.class);
    lock.unlock();
    assertThat(mine.size()).isZero();
  }

  @Test
  void a_key_with_a_slash_does_not_block_its_beginning() throws Exception {
    mine.executeLocked(
        "a/b",
        () -> assertThat(other.executeLocked("a", Duration.ofSeconds(10), () -> true)).isTrue());
  }
}

package io.quorate.jta.commit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ParallelTest {
  @Test
  @Timeout(30)
  void an_error_in_another_thread_is_a_failure_of_that_database() {
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      Parallel parallel = new Parallel(threads);

      assertThrows(
          SQLException.class,
          () -> parallel.forEach(List.of(1, 2), ParallelTest::runOutOfMemoryWithFirst));
      assertEquals(
          List.of(false, true),
          parallel.succeeded(List.of(1, 2), ParallelTest::runOutOfMemoryWithFirst));
    }
  }

  private static void runOutOfMemoryWithFirst(int database) {
    if (database == 1) {
      throw new OutOfMemoryError("simulated");
    }
  }

  @Test
  void without_further_threads_the_caller_asks_all_databases() throws SQLException {
    ExecutorService closed = Executors.newCachedThreadPool();
    closed.shutdown();
    List<Integer> asked = new ArrayList<>();

    new Parallel(closed).forEach(List.of(1, 2, 3), asked::add);

    assertEquals(List.of(1, 2, 3), asked);
  }
}

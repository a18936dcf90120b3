package io.quorate.jta.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

@Timeout(20)
class ConnectionPoolTest {
  private static final Duration SHORT = Duration.ofMillis(1);

  private final CountDownLatch end = new CountDownLatch(1);
  private final AtomicInteger attempts = new AtomicInteger();
  private final AtomicInteger tests = new AtomicInteger();
  private volatile boolean hangs = true;

  /// Drivers wait without a limit for a database that accepts a connection and does not answer.
  private final XADataSource source =
      fake(
          XADataSource.class,
          (proxy, method, arguments) -> {
            attempts.incrementAndGet();
            if (hangs) {
              end.await();
            }
            return connection();
          });

  private boolean isValid() {
    tests.incrementAndGet();
    return false;
  }

  private XAConnection connection() {
    Connection connection =
        fake(
            Connection.class,
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "isValid" -> isValid();
                  case "getAutoCommit", "isReadOnly" -> true;
                  default -> method.getReturnType() == int.class ? (Object) 0 : null;
                });
    return fake(XAConnection.class, (proxy, method, arguments) -> connection);
  }

  private static <T> T fake(Class<T> type, InvocationHandler handler) {
    return type.cast(
        Proxy.newProxyInstance(
            ConnectionPoolTest.class.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private ConnectionPool pool(int connections, Duration answerTimeout) {
    return new ConnectionPool(
        "stock", source, new XaBranches(), new PoolOptions(connections, SHORT, answerTimeout));
  }

  @AfterEach
  void endThreads() {
    end.countDown();
  }

  @Test
  void nobody_waits_for_ever_for_a_connection() {
    try (ConnectionPool pool = pool(2, SHORT)) {
      for (int i = 0; i < 10; i++) { // also when many connections are being opened
        assertThrows(SQLTimeoutException.class, () -> pool.call(_ -> true));
        assertThrows(SQLTimeoutException.class, pool::take);
      }
    }
  }

  @Test
  void few_threads_wait_for_a_database_that_hangs() {
    try (ConnectionPool pool = pool(2, Duration.ofHours(1))) {
      for (int i = 0; i < 20; i++) {
        assertThrows(SQLTimeoutException.class, pool::take);
      }
      assertTrue(attempts.get() <= 4, attempts::toString);
    }
  }

  /// Its machine was replaced, so nothing ends the connections that it had accepted.
  @Test
  void a_database_is_used_again_although_earlier_connections_hang() throws Exception {
    try (ConnectionPool pool = pool(1, Duration.ofSeconds(1))) {
      while (attempts.get() < 2) {
        assertThrows(SQLTimeoutException.class, () -> pool.call(_ -> true));
      }
      hangs = false;
      for (int i = 0; i < 5; i++) {
        assertTrue(pool.<Boolean>call(_ -> true));
      }
    }
  }

  @Test
  void one_stale_connection_ends_all_idle_ones() throws Exception {
    hangs = false;
    try (ConnectionPool pool =
        new ConnectionPool(
            "stock", source, new XaBranches(), new PoolOptions(6, Duration.ofSeconds(10), SHORT))) {
      List<Session> sessions = List.of(pool.take(), pool.take(), pool.take());
      sessions.forEach(pool::release);
      sessions.forEach(Session::distrust);

      assertFalse(sessions.contains(pool.take()));
      assertFalse(sessions.contains(pool.take()));
      assertEquals(1, tests.get());
    }
  }

  @Test
  void an_interrupt_is_reported_as_one() {
    try (ConnectionPool pool = pool(1, SHORT)) {
      Connector connector = new Connector("stock", source, new XaBranches(), pool.options());
      for (Executable wait :
          List.<Executable>of(
              pool::take,
              () -> pool.call(_ -> true),
              () -> connector.connect(Session.Purpose.RECOVERY, Duration.ofHours(1)))) {
        Thread.currentThread().interrupt();
        SQLException failure = assertThrows(SQLException.class, wait);

        assertTrue(Thread.interrupted());
        assertTrue(failure.getMessage().startsWith("interrupted"), failure::toString);
      }
    }
  }
}

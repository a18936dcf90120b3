package io.quorate.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AbandonedRequestTest {
  private final Account clients = new Account(1 << 20);
  private final Account connection = clients.part();
  private final AbandonedRequest request = new AbandonedRequest(connection);
  private final List<Runnable> timers = new ArrayList<>();

  private void leave() {
    connection.close();
    request.keep(100_000, (_, task) -> timers.add(task));
  }

  @Test
  void a_request_counts_after_its_connection_until_the_handler_releases_it() {
    leave();
    assertThat(clients.bytes()).isEqualTo(100_000);
    request.release();
    assertThat(clients.bytes()).isZero();
  }

  @Test
  void a_request_that_was_answered_before_does_not_count() {
    request.release();
    leave();
    assertThat(clients.bytes()).isZero();
    assertThat(timers).isEmpty();
  }

  @Test
  void a_handler_that_never_reports_does_not_keep_the_account_full() {
    leave();
    timers.forEach(Runnable::run);
    assertThat(clients.bytes()).isZero();
  }
}

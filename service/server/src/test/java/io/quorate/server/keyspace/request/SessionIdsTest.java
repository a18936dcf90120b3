package io.quorate.server.keyspace.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.runtime.session.Sessions;
import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class SessionIdsTest {
  private static final Bytes AT_INDEX = Sessions.openCommand();

  /// Time passes when the server updates the ids, every 50 ms.
  private static final class Clock implements Scheduler {
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private long millis;

    @Override
    public void execute(Runnable action) {
      action.run();
    }

    @Override
    public void schedule(Duration delay, Runnable action) {
      waiting.add(action);
    }

    @Override
    public long nanoTime() {
      return Duration.ofMillis(millis).toNanos();
    }

    @Override
    public long wallMillis() {
      return millis;
    }
  }

  private final Clock clock = new Clock();
  private final SessionIds ids = new SessionIds(clock);
  private final List<Optional<Bytes>> commands = new ArrayList<>();

  private void pass(int millis, boolean areKnownToAll) {
    for (long end = clock.millis + millis; clock.millis < end; clock.millis += 50) {
      ids.update(areKnownToAll);
      List<Runnable> due = List.copyOf(clock.waiting);
      clock.waiting.clear();
      due.forEach(Runnable::run);
    }
  }

  @Test
  void the_first_session_after_a_start_waits_until_the_releases_of_the_members_are_known() {
    ids.registered();
    ids.openCommand(commands::add);
    pass(500, false);
    assertThat(commands).isEmpty();
    pass(100, true);
    ids.openCommand(commands::add);
    assertThat(commands).hasSize(2).doesNotHaveDuplicates().doesNotContain(Optional.of(AT_INDEX));
  }

  @Test
  void ids_are_indexes_while_a_member_does_not_know_others() {
    ids.registered();
    ids.openCommand(commands::add);
    pass(2000, false);
    ids.openCommand(commands::add);
    assertThat(commands).containsExactly(Optional.of(AT_INDEX), Optional.of(AT_INDEX));
  }

  /// Its release is not known for a moment.
  @Test
  void a_member_that_connects_again_changes_nothing() {
    ids.registered();
    pass(5000, true);
    pass(100, false);
    ids.openCommand(commands::add);
    pass(100, true);
    assertThat(commands).hasSize(1).doesNotContain(Optional.of(AT_INDEX));
  }

  @Test
  void a_server_that_does_not_know_the_members_opens_no_session() {
    ids.openCommand(commands::add);
    pass(3000, false);
    assertThat(commands).containsExactly(Optional.empty());
  }
}

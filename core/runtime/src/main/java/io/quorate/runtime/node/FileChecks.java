package io.quorate.runtime.node;

import io.quorate.runtime.replica.Replica;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/// Has the state machines read their files, one after the other, such that each does it about once
/// a day.
final class FileChecks {
  static final Duration PERIOD = Duration.ofDays(1);

  /// After a start, and while no replica has files.
  static final Duration FIRST_PAUSE = Duration.ofMinutes(1);

  /// Between two checks. It allows 17,280 in a period.
  private static final Duration PAUSE_MIN = Duration.ofSeconds(5);

  private final Replicas replicas;

  /// The last group that was checked.
  private long last;

  private long dueAt = FIRST_PAUSE.toNanos();

  FileChecks(Replicas replicas) {
    this.replicas = replicas;
  }

  /// @return when to call again at the latest
  long run(long now) {
    if (now - dueAt >= 0) {
      Comparator<Replica<?, ?>> inTurn =
          Comparator.comparing((Replica<?, ?> replica) -> replica.group() <= last)
              .thenComparingLong(Replica::group);
      List<Replica<?, ?>> withFiles =
          replicas.all().stream().filter(Replica::hasStateFiles).toList();
      withFiles.stream()
          .min(inTurn)
          .ifPresent(replica -> {
            last = replica.group();
            replica.checkFiles();
          });
      long pause =
          withFiles.isEmpty() ? FIRST_PAUSE.toNanos() : PERIOD.toNanos() / withFiles.size();
      dueAt = now + Math.max(PAUSE_MIN.toNanos(), pause);
    }
    return dueAt;
  }
}

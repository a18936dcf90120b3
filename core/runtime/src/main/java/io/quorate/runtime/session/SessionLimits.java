package io.quorate.runtime.session;

import static org.apiguardian.api.API.Status.STABLE;

import java.time.Duration;
import org.apiguardian.api.API;

/// Limits what a group keeps for its sessions. When a limit is exceeded, the least recently used
/// sessions end. All replicas must always have the same limits, because these determine which
/// commands are executed.
///
/// @param sessionsMax how many sessions may be open
/// @param openMax how many commands of a session may be unacknowledged
/// @param resultBytesMax the total size of the results of all sessions
/// @param idleMax how long an unused session lasts, by the group's time
@API(status = STABLE)
public record SessionLimits(int sessionsMax, int openMax, long resultBytesMax, Duration idleMax) {
  static final SessionLimits DEFAULT =
      new SessionLimits(10_000, 1_000, 64 << 20, Duration.ofMinutes(10));

  public SessionLimits {
    if (sessionsMax < 1 || openMax < 1 || resultBytesMax < 0 || idleMax.isNegative()) {
      throw new IllegalArgumentException(
          "invalid session limits: "
              + sessionsMax
              + ", "
              + openMax
              + ", "
              + resultBytesMax
              + ", "
              + idleMax);
    }
  }
}

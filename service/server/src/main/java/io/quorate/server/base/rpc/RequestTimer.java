package io.quorate.server.base.rpc;

import org.jspecify.annotations.Nullable;

/// Measures the stages of one request. The code that executes the request reports when a stage
/// begins, mostly with clock readings that it needs anyway. All times are the node's nanoseconds.
///
/// Used by one thread at a time, as the request is.
public final class RequestTimer {
  /// The stages that follow the admission of a request.
  public enum Stage {
    /// Another member executes the request.
    FORWARDING,
    /// A write waits until it is committed and the entries before it are applied.
    COMMIT,
    /// A read waits until the replica is as current as the read requires.
    READ_INDEX,
    APPLY,
    READ,
    /// A long response is read, encoded and sent in parts.
    SENDING
  }

  private static final int STAGE_COUNT = Stage.values().length;

  private final long[] stageNanos = new long[STAGE_COUNT];
  private @Nullable Stage current;
  private long currentSince;
  private long commitSince;

  public RequestTimer() {}

  /// Ends the current stage and begins another one. A stage may recur.
  public void enter(Stage stage, long now) {
    stop(now);
    current = stage;
    if (stage == Stage.COMMIT) {
      commitSince = currentSince;
    }
  }

  /// Ends the current stage. A reused clock reading may be older than the stage.
  @SuppressWarnings("EnumOrdinal") // an index that is never stored
  public void stop(long now) {
    Stage ended = current;
    current = null;
    if (ended == null) {
      currentSince = now;
    } else if (now > currentSince) {
      stageNanos[ended.ordinal()] += now - currentSince;
      currentSince = now;
    }
  }

  @SuppressWarnings("EnumOrdinal") // as above
  public long nanosIn(Stage stage) {
    return stageNanos[stage.ordinal()];
  }

  /// When the request has last entered [Stage#COMMIT].
  public long commitSince() {
    return commitSince;
  }
}

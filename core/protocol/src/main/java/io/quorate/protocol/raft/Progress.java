package io.quorate.protocol.raft;

import java.util.ArrayDeque;

/// How a leader sends its log to one follower. As in etcd: probing, replicating, or installing a
/// snapshot.
sealed interface Progress {
  /// The index of the first entry to send next.
  long next();

  /// Sends one message and waits for the answer. Sends it again if one of the two may be lost.
  abstract sealed class Asking implements Progress permits Probing, Installing {
    private boolean asked;
    private boolean repeats;

    boolean mayAsk() {
      return !asked;
    }

    /// Whether the message was sent before. It may only be late: heartbeats overtake it.
    boolean repeats() {
      return repeats;
    }

    void asked() {
      asked = true;
    }

    void askAgain() {
      repeats |= asked;
      asked = false;
    }
  }

  /// The leader does not know where the logs differ. It tries earlier entries until some are
  /// accepted.
  final class Probing extends Asking {
    private final long next;

    Probing(long next) {
      this.next = next;
    }

    @Override
    public long next() {
      return next;
    }
  }

  /// The leader's log does not hold the entries any more that the follower needs. The follower gets
  /// no entries until it has a snapshot, whatever its source.
  final class Installing extends Asking {
    private final long atLeast;

    /// @param atLeast after a snapshot that reaches here, the log can be replicated again
    Installing(long atLeast) {
      this.atLeast = atLeast;
    }

    long atLeast() {
      return atLeast;
    }

    @Override
    public long next() {
      return atLeast + 1;
    }
  }

  /// The logs agree up to a known entry. Messages are sent without waiting for answers, as many
  /// bytes as the window allows.
  final class Replicating implements Progress {
    private record Sent(long lastIndex, long bytes) {}

    private final ArrayDeque<Sent> inFlight = new ArrayDeque<>();
    private long bytesInFlight;
    private long next;

    Replicating(long next) {
      this.next = next;
    }

    @Override
    public long next() {
      return next;
    }

    boolean hasRoom(long windowBytes) {
      return bytesInFlight < windowBytes;
    }

    void sent(long lastIndex, long bytes) {
      inFlight.add(new Sent(lastIndex, bytes));
      bytesInFlight += bytes;
      next = lastIndex + 1;
    }

    void acknowledged(long match) {
      while (!inFlight.isEmpty() && inFlight.peek().lastIndex <= match) {
        bytesInFlight -= inFlight.remove().bytes;
      }
      next = Math.max(next, match + 1);
    }
  }
}

package io.quorate.server.call;

import io.grpc.Status;
import io.quorate.server.base.rpc.Errors;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/// The streams of this member's own clients, wherever they are executed. A member that leaves ends
/// them in turn, because each client opens its stream again at another member at once. Thread-safe.
public final class ClientStreams {
  /// How fast the streams end.
  public enum Pace {
    /// The streams work until their turn, and the other members may have started a moment ago.
    STOPPING(Duration.ofMillis(15), Duration.ofSeconds(10)),

    /// The streams of a removed member get nothing more, so their clients are waiting.
    REMOVED(Duration.ofMillis(5), Duration.ofSeconds(4));

    private final Duration interval;
    private final Duration allMax;

    Pace(Duration interval, Duration allMax) {
      this.interval = interval;
      this.allMax = allMax;
    }

    private long intervalNanos(int streams) {
      return Math.min(interval.toNanos(), allMax.toNanos() / Math.max(1, streams));
    }
  }

  private final Set<StreamCall<?, ?>> open = Collections.synchronizedSet(new LinkedHashSet<>());

  /// Keeps a stream until it ends, and ignores other calls.
  public void add(Call<?, ?> call) {
    if (call instanceof StreamCall<?, ?> stream) {
      stream.listen(
          new CallListener() {
            @Override
            public void onEnd(Status status) {
              open.remove(stream);
            }
          });
      open.add(stream);
      if (stream.hasEnded()) {
        open.remove(stream);
      }
    }
  }

  /// Ends the streams that are open now, one after the other, and blocks until the last.
  public void endInTurn(Pace pace) {
    List<StreamCall<?, ?>> streams = List.copyOf(open);
    long interval = pace.intervalNanos(streams.size());
    long due = System.nanoTime();
    for (StreamCall<?, ?> stream : streams) {
      due += interval;
      LockSupport.parkNanos(due - System.nanoTime());
      stream.requests().fail(Errors.STOPPED);
    }
  }
}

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
  private static final Duration INTERVAL = Duration.ofMillis(5);
  private static final Duration ALL_MAX = Duration.ofSeconds(4);

  private final Set<StreamCall<?, ?>> open = Collections.synchronizedSet(new LinkedHashSet<>());

  /// A [Step].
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
    call.proceed();
  }

  /// Ends the streams that are open now, one after the other. Blocks for four seconds at most.
  public void endInTurn() {
    List<StreamCall<?, ?>> streams = List.copyOf(open);
    long interval = Math.min(INTERVAL.toNanos(), ALL_MAX.toNanos() / Math.max(1, streams.size()));
    long due = System.nanoTime();
    for (StreamCall<?, ?> stream : streams) {
      due += interval;
      LockSupport.parkNanos(due - System.nanoTime());
      stream.requests().fail(Errors.STOPPED);
    }
  }
}

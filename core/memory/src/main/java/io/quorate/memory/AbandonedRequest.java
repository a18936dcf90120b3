package io.quorate.memory;

import java.time.Duration;
import java.util.function.BiConsumer;

/// Counts a request after its client has left, while the handler still holds it, for example
/// without a leader. Otherwise clients could fill the heap by cancelling their calls. Thread-safe.
public final class AbandonedRequest {
  /// A handler that never reports that it is done must not keep the account full. Handlers wait for
  /// less than half as long with the default timeouts.
  private static final Duration KEPT_MAX = Duration.ofSeconds(15);

  /// The limits for the number of requests allow for this size.
  private static final int FREE_BYTES = 4 << 10;

  private final Account memory;

  /// Counts nothing until [#keep] is called.
  ///
  /// @param call the account that has the request while its client waits
  public AbandonedRequest(Account call) {
    this.memory = call.detachedPart();
  }

  /// The client has left. Does nothing after [#release].
  ///
  /// @param timer runs a task after a delay
  public void keep(long bytes, BiConsumer<Duration, Runnable> timer) {
    if (bytes > FREE_BYTES) {
      memory.add(bytes);
      if (memory.bytes() > 0) {
        timer.accept(KEPT_MAX, memory::close);
      }
    }
  }

  /// The handler has answered, or has dropped the request.
  public void release() {
    memory.close();
  }
}

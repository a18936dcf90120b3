package io.quorate.transaction;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Passes the first answer to a caller, and ignores all others. Logs exceptions of the caller's
/// code, which would stop the node if they reached its thread.
final class OneTimeCallback<T> implements Consumer<T> {
  private static final Logger LOG = LoggerFactory.getLogger(OneTimeCallback.class);

  private final AtomicReference<@Nullable Consumer<T>> caller;

  OneTimeCallback(Consumer<T> caller) {
    this.caller = new AtomicReference<>(caller);
  }

  @Override
  public void accept(T answer) {
    Consumer<T> waiting = caller.getAndSet(null);
    if (waiting != null) {
      try {
        waiting.accept(answer);
      } catch (RuntimeException | Error e) {
        LOG.error("a callback failed on the answer {}", answer, e);
      }
    }
  }
}

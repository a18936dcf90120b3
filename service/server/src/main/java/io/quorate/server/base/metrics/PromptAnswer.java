package io.quorate.server.base.metrics;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Waits for a figure that another thread owns. A scrape must end even if that thread is stuck, so
/// the figure is left out then.
public final class PromptAnswer {
  private static final long TIMEOUT_MILLIS = 500;

  private PromptAnswer() {}

  public static <T> Optional<T> of(CompletableFuture<T> question) {
    return question
        .thenApply(Optional::of)
        .exceptionally(_ -> Optional.empty())
        .completeOnTimeout(Optional.empty(), TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
        .join();
  }
}

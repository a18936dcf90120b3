package io.quorate.cli;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/// Asks several servers at the same time. A parallel stream would ask only as many as there are
/// processors, and the others would wait for those that do not answer.
public final class Concurrently {
  private Concurrently() {}

  /// The results in the order of the arguments. Throws what the function throws.
  public static <T, R> List<R> map(List<T> all, Function<T, R> question) {
    List<CompletableFuture<R>> answers =
        all.stream()
            .map(each ->
                CompletableFuture.supplyAsync(
                    () -> question.apply(each), Thread::startVirtualThread))
            .toList();
    try {
      return answers.stream().map(CompletableFuture::join).toList();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}

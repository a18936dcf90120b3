package io.quorate.server.call.activity;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Lets concurrent calls share one search of a keyspace, so that its work and memory do not grow
/// with the number of callers. Thread-safe.
public final class SharedSearches<T> {
  private final Map<Long, CompletableFuture<T>> running = new ConcurrentHashMap<>();

  public CompletableFuture<T> joinOrBegin(long group, Supplier<CompletableFuture<T>> begin) {
    CompletableFuture<T> search = running.computeIfAbsent(group, _ -> begin.get());
    return search.whenComplete((_, _) -> running.remove(group, search));
  }
}

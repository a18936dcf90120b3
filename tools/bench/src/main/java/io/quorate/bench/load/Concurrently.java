package io.quorate.bench.load;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Gatherers;

/// Makes blocking requests for many tenants, some at a time. The first exception ends all of them.
public final class Concurrently {
  /// Below the number of logins that a member queues.
  private static final int AT_A_TIME = 20;

  private Concurrently() {}

  /// The results are in the order of the items.
  public static <T, R> List<R> map(List<T> items, Function<T, R> request) {
    return items.stream().gather(Gatherers.mapConcurrent(AT_A_TIME, request)).toList();
  }

  public static <T> void forEach(List<T> items, Consumer<T> request) {
    var _ =
        map(
            items,
            item -> {
              request.accept(item);
              return item;
            });
  }
}

package io.quorate.runtime.request;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What a replica has given to its group's leader and what has not ended yet, by number: commands,
/// changes of the members, transfers of the leadership, and checks of changes. The number comes
/// back with the answer, or stands in the log entry that the request has become.
///
/// Numbers are dense and most requests end in order. So this is a ring of slots: a command costs
/// neither hashing nor an allocation.
///
/// Owned by the node's thread.
public final class PendingRequests {
  /// The number of a request that the node makes of its own accord. Nothing waits for its outcome.
  public static final long NONE = 0;

  private @Nullable PendingRequest<?>[] slots = new PendingRequest<?>[64];
  private long first = 1;
  private long next = 1;

  /// Adds a request under the next number, which is returned.
  long add(PendingRequest<?> request) {
    if (next - first == slots.length) {
      grow();
    }
    slots[slot(next)] = request;
    return next++;
  }

  /// Takes out the request of this number, if it is of this kind and has not ended.
  <T extends PendingRequest<?>> Optional<T> remove(long number, Class<T> kind) {
    Optional<T> found = get(number, kind);
    if (found.isPresent()) {
      clear(number);
    }
    return found;
  }

  <T extends PendingRequest<?>> Optional<T> get(long number, Class<T> kind) {
    if (number < first || number >= next) {
      return Optional.empty();
    }
    @Nullable PendingRequest<?> request = slots[slot(number)];
    return kind.isInstance(request) ? Optional.of(kind.cast(request)) : Optional.empty();
  }

  /// Takes out all requests of this kind that satisfy the condition, in order.
  <T extends PendingRequest<?>> List<T> removeIf(Class<T> kind, Predicate<T> condition) {
    List<T> removed = new ArrayList<>();
    for (long number = first; number < next; number++) {
      Optional<T> request = get(number, kind).filter(condition);
      if (request.isPresent()) {
        removed.add(request.get());
        clear(number);
      }
    }
    return removed;
  }

  private void clear(long number) {
    slots[slot(number)] = null;
    while (first < next && slots[slot(first)] == null) {
      first++;
    }
  }

  public boolean isEmpty() {
    return first == next;
  }

  private int slot(long number) {
    return (int) (number & (slots.length - 1));
  }

  private void grow() {
    @Nullable PendingRequest<?>[] old = slots;
    slots = new PendingRequest<?>[old.length * 2];
    for (long number = first; number < next; number++) {
      slots[slot(number)] = old[(int) (number & (old.length - 1))];
    }
  }
}

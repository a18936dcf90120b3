package io.quorate.optimistic;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.system.Retry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One attempt of a transaction: what it has read, and what it is going to write.
///
/// After a request has failed there are no others. So an attempt whose body ignores the exception
/// is not committed.
public final class Workspace {
  /// An attempt that reads no more keys mostly takes as long as those that it conflicts with.
  private static final int FEW_KEYS = 4;

  /// If an attempt reads for longer, its reads are mostly out of date at the commit.
  private static final Duration LONG_READS = Duration.ofMillis(100);

  private static final Bytes NO_END = Bytes.wrap(new byte[1]);

  private static final class Accesses {
    Store.Origin origin = Store.Origin.UNKNOWN;
    final Map<Store.Range, Store.Found> reads = new LinkedHashMap<>();
    final NavigableMap<Bytes, Optional<Bytes>> writes = new TreeMap<>();

    /// What the last attempt had read, as it was when this one began.
    final Map<Store.Range, Store.Request<Store.Found>> prefetched = new HashMap<>();

    SortedMap<Bytes, Optional<Bytes>> writesIn(Bytes key, Bytes end) {
      if (end.isEmpty()) {
        return writes.subMap(key, true, key, true);
      }
      if (end.equals(NO_END)) {
        return writes.tailMap(key);
      }
      return writes.subMap(key, end.compareTo(key) > 0 ? end : key);
    }

    Store.Part part() {
      List<Store.Read> readSet = new ArrayList<>();
      reads.forEach(
          (range, found) -> readSet.add(new Store.Read(range, found.count(), found.revision())));
      return new Store.Part(origin, readSet, writes);
    }
  }

  private final Store store;
  private final Retry.Clock clock;
  private final Map<String, Accesses> keyspaces = new HashMap<>();
  private long keysRead;

  /// 0 if there is none.
  private long reservation;

  private long bodyBegun;
  private boolean hasOutlastedReservation;

  /// Whether slow reads may return old values, to find out quickly which keys the next attempt has
  /// to reserve.
  private boolean allowsOldValues;

  private @Nullable RequestFailure failure;

  /// Counts as thrown by the body, even if that ignores it. The bounds of the range may follow from
  /// values of different moments.
  private @Nullable IllegalArgumentException tooLong;

  Workspace(Store store, Retry.Clock clock, boolean allowsOldValues) {
    this.store = store;
    this.clock = clock;
    this.bodyBegun = clock.nanoTime();
    this.allowsOldValues = allowsOldValues;
  }

  /// The value of a key, as this attempt sees it.
  public Optional<Bytes> get(String keyspace, Bytes key) {
    Accesses accesses = accesses(keyspace);
    if (accesses.writes.containsKey(key)) {
      return accesses.writes.get(key);
    }
    return read(keyspace, new Store.Range(key, Bytes.EMPTY)).values().stream().findFirst();
  }

  /// The keys of a range and their values, as this attempt sees them.
  ///
  /// @throws IllegalArgumentException if the store has more than [Store#RANGE_KEYS_MAX]
  public SortedMap<Bytes, Bytes> range(String keyspace, Bytes key, Bytes end) {
    SortedMap<Bytes, Bytes> values = new TreeMap<>(read(keyspace, new Store.Range(key, end)));
    accesses(keyspace)
        .writesIn(key, end)
        .forEach((written, value) ->
            value.ifPresentOrElse(put -> values.put(written, put), () -> values.remove(written)));
    return values;
  }

  public void put(String keyspace, Bytes key, Bytes value) {
    accesses(keyspace).writes.put(key, Optional.of(value));
  }

  public void delete(String keyspace, Bytes key) {
    accesses(keyspace).writes.put(key, Optional.empty());
  }

  private Accesses accesses(String keyspace) {
    return keyspaces.computeIfAbsent(keyspace, absent -> new Accesses());
  }

  private SortedMap<Bytes, Bytes> read(String keyspace, Store.Range range) {
    Accesses accesses = accesses(keyspace);
    Store.Found found = accesses.reads.get(range);
    if (found == null) {
      try {
        found = request(() -> fetch(keyspace, accesses, range));
      } catch (RequestFailure e) {
        throw e.exception();
      }
      if (found.count() > Store.RANGE_KEYS_MAX) {
        tooLong =
            new IllegalArgumentException(
                "a range of %d keys; at most %d are allowed in a transaction"
                    .formatted(found.count(), Store.RANGE_KEYS_MAX));
        throw tooLong;
      }
      accesses.origin = found.origin();
      accesses.reads.put(range, found);
      keysRead += Math.max(1, found.count());
    }
    return found.values();
  }

  private Store.Found fetch(String keyspace, Accesses accesses, Store.Range range)
      throws RequestFailure {
    Store.Request<Store.Found> prefetched = accesses.prefetched.get(range);
    boolean mayBeOld =
        allowsOldValues && hasReadManyKeys() && clock.nanoTime() - bodyBegun > LONG_READS.toNanos();
    Store.Found found =
        prefetched == null ? store.read(keyspace, range, mayBeOld) : prefetched.make();
    if (!accesses.reads.isEmpty() && !found.origin().equals(accesses.origin)) {
      throw store.otherOrigin(keyspace);
    }
    return found;
  }

  private <R> R request(Store.Request<R> request) throws RequestFailure {
    if (failure == null) {
      try {
        return request.make();
      } catch (RequestFailure e) {
        failure = e;
      } catch (RuntimeException e) {
        failure = new RequestFailure(RequestFailure.Kind.REFUSED, e);
      }
    }
    throw failure;
  }

  /// Begins with a reservation of what another attempt had accessed.
  void reserve(Workspace aborted) throws RequestFailure {
    SortedMap<String, Store.Part> parts = aborted.parts();
    Optional<Store.Reservation> granted = request(() -> store.reserve(parts));
    if (granted.isEmpty()) {
      allowsOldValues = false;
      return;
    }
    reservation = granted.get().id();
    bodyBegun = clock.nanoTime();
    parts.forEach((keyspace, part) -> {
      List<Store.Request<Store.Found>> found =
          granted.get().reads().getOrDefault(keyspace, List.of());
      for (int i = 0; i < found.size(); i++) {
        accesses(keyspace).prefetched.put(part.reads().get(i).range(), found.get(i));
      }
    });
  }

  /// Runs a body, and commits what it has done. What the body throws is passed on only if all that
  /// it had read was valid at one moment.
  <A> A execute(Function<Workspace, A> body) throws RequestFailure {
    A result;
    try {
      result = body.apply(this);
      if (tooLong != null) {
        throw tooLong;
      }
    } catch (RuntimeException | Error thrown) {
      endBody();
      if (keysRead > 0 || reservation != 0) {
        SortedMap<String, Store.Part> reads = parts();
        reads.replaceAll((keyspace, part) -> part.withoutWrites());
        store.validate(reads, reservation, thrown);
      }
      throw thrown;
    }
    endBody();
    store.commit(parts(), reservation);
    return result;
  }

  private void endBody() throws RequestFailure {
    if (failure != null) {
      throw failure;
    }
    hasOutlastedReservation =
        reservation != 0 && clock.nanoTime() - bodyBegun > Store.RESERVATION_MAX.toNanos();
  }

  private SortedMap<String, Store.Part> parts() {
    SortedMap<String, Store.Part> parts = new TreeMap<>();
    keyspaces.forEach((keyspace, accesses) -> {
      if (!accesses.reads.isEmpty() || !accesses.writes.isEmpty()) {
        parts.put(keyspace, accesses.part());
      }
    });
    return parts;
  }

  boolean hasReadManyKeys() {
    return keysRead > FEW_KEYS;
  }

  /// Then another reservation would hold up other transactions in vain.
  boolean hasOutlastedReservation() {
    return hasOutlastedReservation;
  }
}

package io.quorate.transaction;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.MalformedCommandException;
import io.quorate.kv.TransactionPart;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.state.KvStore;
import io.quorate.optimistic.Store;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.Staleness;
import io.quorate.store.KvGroup;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// Linearizable reads of one keyspace, and the reservations that keep them from starving.
///
/// Such a read waits until no prepared transaction is about to write what it reads. If one
/// transaction follows the other, a read of many keys would never find that state. So a read of
/// more than one key that finds locks reserves its keys: all members are told, and transactions
/// that write these keys and have not begun wait for the read. A transaction waits only for the
/// reservations that are there when it arrives, so reads cannot starve transactions either. A
/// phase-fair lock works in the same way.
///
/// A transaction that was aborted because its reads were out of date holds a reservation, too,
/// until its next commit ([ReadAgainHandler]).
///
/// Correctness does not depend on reservations. If a member does not hear of one, or is of an older
/// release, the read only waits longer. There is no deadlock: a transaction waits before it holds
/// locks, and a read waits only for transactions that hold locks.
///
/// Used on the node's thread.
public final class ReadReservations {
  /// After this time a reservation ends, since its reader may be gone. A transaction that needs
  /// more time to commit can starve.
  static final Duration MAX_DURATION = Store.RESERVATION_MAX;

  /// A longer request counts as one of all keys.
  private static final int REQUEST_BYTES_MAX = 16 << 10;

  private static final Bytes ZERO = Bytes.wrap(new byte[1]);
  private static final KvOperation ALL_KEYS = new KvOperation.Range(ZERO, ZERO);

  /// @param node where the read waits
  private record Id(NodeId node, long number) {}

  /// @param since when it began, in nanoseconds
  /// @param waiting what continues when it ends
  private record Reservation(KvOperation accesses, long since, List<Runnable> waiting) {}

  private final KvGroup keyspace;
  private final LongSupplier nanoTime;
  private final Map<Id, Reservation> reservations = new LinkedHashMap<>();
  private long lastNumber;

  /// @param nanoTime monotonic time
  public ReadReservations(KvGroup keyspace, LongSupplier nanoTime) {
    this.keyspace = keyspace;
    this.nanoTime = nanoTime;
    keyspace.group().onNotice(this::receive);
  }

  // ---- reads

  /// As [io.quorate.runtime.Group#queryWhen], but waits until no transaction is about to change
  /// what `request` reads. For that it waits up to [io.quorate.runtime.NodeOptions#requestTimeout]
  /// once more.
  ///
  /// @param isAbandoned whether the answer is not needed any more; it may be wrong then
  public <A> void read(
      Consistency consistency,
      Predicate<KvStore> awaited,
      KvOperation request,
      BooleanSupplier isAbandoned,
      BiFunction<KvStore, Staleness, A> question,
      Consumer<Outcome<A>> reply) {
    keyspace.queryWhen(
        consistency,
        awaited,
        (store, staleness) ->
            isLocked(store, request)
                ? Optional.<A>empty()
                : Optional.of(question.apply(store, staleness)),
        outcome -> {
          switch (outcome) {
            case Outcome.Done(var answer, var index) when answer.isPresent() ->
                reply.accept(new Outcome.Done<>(answer.get(), index));
            case Outcome.Done<?> _ -> readUnlocked(request, isAbandoned, question, reply);
            case Outcome.Refused(var reason) -> reply.accept(new Outcome.Refused<>(reason));
            case Outcome.Unknown(var doubt) -> reply.accept(new Outcome.Unknown<>(doubt));
          }
        });
  }

  private static boolean isLocked(KvStore store, KvOperation request) {
    return !store.lockHolders(request).isEmpty();
  }

  /// The first query has made this replica's state new enough, so a local read is linearizable.
  private <A> void readUnlocked(
      KvOperation request,
      BooleanSupplier isAbandoned,
      BiFunction<KvStore, Staleness, A> question,
      Consumer<Outcome<A>> reply) {
    Runnable end = isOfOneKey(request) ? () -> {} : reserve(request);
    keyspace.queryWhen(
        Consistency.SERIALIZABLE,
        store -> isAbandoned.getAsBoolean() || !isLocked(store, request),
        question,
        outcome -> {
          end.run();
          reply.accept(outcome);
        });
  }

  /// No reservation for one key: most transactions that write it have read it, and would only find
  /// later that it has changed.
  private static boolean isOfOneKey(KvOperation request) {
    return request instanceof KvOperation.Range range && range.rangeEnd().isEmpty();
  }

  // ---- reservations

  /// Lets all transactions wait that write and have not begun, for some seconds at most.
  ///
  /// @return ends the reservation
  public Runnable reserveAll() {
    return reserve(ALL_KEYS);
  }

  /// Makes a reservation, here and on all other members.
  ///
  /// @param accesses transactions that conflict with this request wait
  /// @return ends the reservation
  Runnable reserve(KvOperation accesses) {
    long number = ++lastNumber;
    Id id = new Id(keyspace.group().status().engine().self(), number);
    Bytes encoded = encode(accesses);
    boolean isLong = encoded.length() > REQUEST_BYTES_MAX;
    add(id, isLong ? ALL_KEYS : accesses);
    notifyMembers(number, isLong ? encode(ALL_KEYS) : encoded);
    return () -> {
      end(id);
      notifyMembers(number, Bytes.EMPTY);
    };
  }

  /// Runs an action when the reservations have ended that conflict now with a transaction, in all
  /// its keyspaces, or after [#MAX_DURATION].
  static void afterConflicting(List<Branch> branches, Scheduler scheduler, Runnable action) {
    int[] left = {branches.size()};
    Queue<Runnable> once = new ArrayDeque<>(List.of(action)); // does not keep it once it has run
    for (Branch branch : branches) {
      branch
          .participant()
          .afterConflictingReads(
              branch.part(),
              () -> {
                if (--left[0] == 0) {
                  runNext(once);
                }
              });
    }
    if (!once.isEmpty()) {
      scheduler.schedule(MAX_DURATION, () -> runNext(once));
    }
  }

  private static void runNext(Queue<Runnable> actions) {
    Optional.ofNullable(actions.poll()).ifPresent(Runnable::run);
  }

  /// Runs an action when the reservations have ended that conflict now with this part.
  void afterConflicting(TransactionPart part, Runnable action) {
    endOverdue();
    List<Reservation> conflicting =
        reservations.values().stream()
            .filter(reservation -> part.conflictsWith(reservation.accesses))
            .toList();
    if (conflicting.isEmpty()) {
      action.run();
      return;
    }
    int[] left = {conflicting.size()};
    for (Reservation reservation : conflicting) {
      reservation.waiting.add(() -> {
        if (--left[0] == 0) {
          action.run();
        }
      });
    }
  }

  private void add(Id id, KvOperation accesses) {
    endOverdue();
    reservations.putIfAbsent(
        id, new Reservation(accesses, nanoTime.getAsLong(), new ArrayList<>()));
  }

  private void end(Id id) {
    Reservation ended = reservations.remove(id);
    if (ended != null) {
      ended.waiting.forEach(Runnable::run);
    }
  }

  /// Reservations are in the order in which they were made here.
  private void endOverdue() {
    long now = nanoTime.getAsLong();
    List<Reservation> overdue = new ArrayList<>();
    for (Iterator<Reservation> each = reservations.values().iterator(); each.hasNext(); ) {
      Reservation reservation = each.next();
      if (now - reservation.since < MAX_DURATION.toNanos()) {
        break;
      }
      each.remove();
      overdue.add(reservation);
    }
    overdue.forEach(reservation -> reservation.waiting.forEach(Runnable::run));
  }

  // ---- notices between members

  private static Bytes encode(KvOperation request) {
    return KvCodec.encode(new Command.Txn(List.of(), List.of(request), List.of()));
  }

  /// @param request empty if the reservation has ended
  private void notifyMembers(long number, Bytes request) {
    keyspace
        .group()
        .tell(Encoder.ofLength(Long.BYTES + request.length()).u64(number).raw(request).toBytes());
  }

  /// Receives a notice of the group; see [io.quorate.runtime.Group#onNotice].
  public void receive(NodeId from, Bytes notice) {
    if (notice.length() < Long.BYTES) {
      return;
    }
    Id id = new Id(from, notice.asBuffer().getLong());
    Bytes request = notice.slice(Long.BYTES, notice.length() - Long.BYTES);
    if (request.isEmpty()) {
      end(id);
      return;
    }
    try {
      if (KvCodec.decode(request) instanceof Command.Txn txn) {
        add(id, txn);
      }
    } catch (MalformedCommandException _) {
      // A release with other requests has sent it. Its read waits longer.
    }
  }
}

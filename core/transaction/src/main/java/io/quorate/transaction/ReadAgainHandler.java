package io.quorate.transaction;

import io.quorate.kv.KvError;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.ReadSetEntry;
import io.quorate.kv.TransactionPart;
import io.quorate.kv.state.KvStore;
import io.quorate.optimistic.Store;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Reads again, at once, what an aborted transaction had read, and reserves it until the next
/// commit.
///
/// A transaction that reads many keys one by one takes longer than the transactions that change
/// them, so its reads would be out of date at each commit. Its next attempt therefore reserves all
/// that the last one has read and written, in all its keyspaces ([ReadReservations]). It waits for
/// earlier reservations that conflict with it; its commit then waits for none.
///
/// A reservation ends with the commit, or after [ReadReservations#MAX_DURATION], since the client
/// may be gone. The commit validates the reads as any other does, so correctness does not depend on
/// reservations.
///
/// Used on the node's thread.
final class ReadAgainHandler {
  private final Scheduler scheduler;
  private final int reservationsMax;

  /// What ends the reservations, by their numbers.
  private final Map<Long, Runnable> reservations = new HashMap<>();

  private long lastReservation;

  /// @param firstReservation differs between members, so that none takes another one's reservation
  ///   for its own
  ReadAgainHandler(Scheduler scheduler, long firstReservation, int reservationsMax) {
    this.scheduler = scheduler;
    this.lastReservation = firstReservation;
    this.reservationsMax = reservationsMax;
  }

  /// The request that reads an entry of a read set again.
  private static KvOperation.Range request(ReadSetEntry entry) {
    return new KvOperation.Range(entry.key(), entry.rangeEnd(), Store.RANGE_KEYS_MAX, 0);
  }

  boolean isHeld(long reservation) {
    return reservations.containsKey(reservation);
  }

  void end(long reservation) {
    Runnable end = reservations.remove(reservation);
    if (end != null) {
      end.run();
    }
  }

  /// @param isAbandoned whether the answer is not needed any more
  /// @param reply gets nothing if that cannot be read now
  void read(
      List<Branch> branches,
      BooleanSupplier isAbandoned,
      Consumer<Optional<ReadAgainResult>> reply) {
    if (reservations.size() >= reservationsMax) {
      reply.accept(Optional.empty());
      return;
    }
    long reservation = ++lastReservation;
    Reading reading = new Reading(reservation, branches, isAbandoned, reply);
    ReadReservations.afterConflicting(
        branches, scheduler, () -> scheduler.execute(reading::readRound));
    List<Runnable> ends = new ArrayList<>();
    for (Branch branch : branches) {
      ends.add(branch.participant().reserve(branch.part().accesses()));
    }
    reservations.put(reservation, () -> ends.forEach(Runnable::run));
    scheduler.schedule(ReadReservations.MAX_DURATION, () -> end(reservation));
  }

  /// Reads all keyspaces in rounds until nothing has changed between two of them. Transactions that
  /// had begun before the reservation may still write; the second round finds most of them.
  private final class Reading {
    private final long reservation;
    private final List<Branch> branches;
    private final BooleanSupplier isAbandoned;
    private final Consumer<Optional<ReadAgainResult>> reply;
    private SortedMap<String, List<KvResponse.Range>> lastRound = new TreeMap<>();
    private SortedMap<String, List<KvResponse.Range>> thisRound = new TreeMap<>();
    private boolean hasFailed;

    Reading(
        long reservation,
        List<Branch> branches,
        BooleanSupplier isAbandoned,
        Consumer<Optional<ReadAgainResult>> reply) {
      this.reservation = reservation;
      this.branches = branches;
      this.isAbandoned = isAbandoned;
      this.reply = reply;
    }

    void readRound() {
      lastRound = thisRound;
      thisRound = new TreeMap<>();
      for (Branch branch : branches) {
        String keyspace = branch.participant().name();
        TransactionPart part = branch.part();
        KvOperation accesses = part.accesses();
        Optional<List<KvResponse.Range>> last = Optional.ofNullable(lastRound.get(keyspace));
        branch
            .participant()
            .keys()
            .queryWhen(
                Consistency.LINEARIZABLE,
                store -> isAbandoned.getAsBoolean() || store.lockHolders(accesses).isEmpty(),
                (store, _) ->
                    last.filter(ranges -> isUnchanged(part, ranges, store))
                        .orElseGet(() -> read(part, store)),
                outcome -> answered(keyspace, outcome));
      }
    }

    private static boolean isUnchanged(
        TransactionPart part, List<KvResponse.Range> ranges, KvStore store) {
      List<ReadSetEntry> readSet = new ArrayList<>();
      for (int i = 0; i < ranges.size(); i++) {
        ReadSetEntry entry = part.readSet().get(i);
        KvResponse.Range last = ranges.get(i);
        readSet.add(new ReadSetEntry(entry.key(), entry.rangeEnd(), last.revision(), last.count()));
      }
      return store.refusalOf(new TransactionPart(readSet, List.of())).isEmpty();
    }

    private static List<KvResponse.Range> read(TransactionPart part, KvStore store) {
      List<KvResponse.Range> ranges = new ArrayList<>();
      for (ReadSetEntry entry : part.readSet()) {
        switch (store.range(request(entry))) {
          case KvResponse.Range response -> ranges.add(response);
          case KvError error ->
              throw new IllegalStateException("a read of the latest revision failed: " + error);
        }
      }
      return List.copyOf(ranges);
    }

    /// Whether the last round has only found what the one before had found.
    @SuppressWarnings("ReferenceEquality") // to compare values could take long
    private boolean isUnchanged() {
      return thisRound.entrySet().stream()
          .allMatch(each -> each.getValue() == lastRound.get(each.getKey()));
    }

    private void answered(String keyspace, Outcome<List<KvResponse.Range>> outcome) {
      if (hasFailed) {
        return;
      }
      if (!(outcome instanceof Outcome.Done(var ranges, _)) || isAbandoned.getAsBoolean()) {
        hasFailed = true;
        end(reservation);
        reply.accept(Optional.empty());
        return;
      }
      thisRound.put(keyspace, ranges);
      if (thisRound.size() < branches.size()) {
        return;
      }
      if (isUnchanged() || !isHeld(reservation)) {
        reply.accept(Optional.of(new ReadAgainResult(reservation, thisRound)));
      } else {
        readRound();
      }
    }
  }
}

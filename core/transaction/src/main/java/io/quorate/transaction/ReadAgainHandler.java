package io.quorate.transaction;

import io.quorate.kv.KvResponse;
import io.quorate.kv.ReadSetEntry;
import io.quorate.kv.TransactionPart;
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
    List<Runnable> ends = new ArrayList<>();
    reservations.put(reservation, () -> ends.forEach(Runnable::run));
    Runnable reserve =
        () ->
            branches.forEach(
                branch -> ends.add(branch.participant().reserve(branch.part().accesses())));
    // Only with local replicas are queuing and reserving one step. Otherwise two readers could each
    // hold a reservation for which the other waits.
    boolean isLocal =
        branches.stream().allMatch(branch -> branch.participant() instanceof LocalParticipant);
    ReadReservations.afterConflicting(
        branches,
        scheduler,
        () ->
            scheduler.execute(() -> {
              if (!isLocal && isHeld(reservation)) {
                reserve.run();
              }
              reading.readRound();
            }));
    if (isLocal) {
      reserve.run();
    }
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
        List<KvResponse.Range> last = lastRound.get(keyspace);
        branch
            .participant()
            .readAgain(
                last == null ? part : withReads(part, last),
                last != null,
                isAbandoned,
                outcome ->
                    answered(
                        keyspace,
                        outcome.map(ranges -> last != null && ranges.isEmpty() ? last : ranges)));
      }
    }

    private static TransactionPart withReads(TransactionPart part, List<KvResponse.Range> ranges) {
      List<ReadSetEntry> readSet = new ArrayList<>();
      for (int i = 0; i < ranges.size(); i++) {
        ReadSetEntry entry = part.readSet().get(i);
        KvResponse.Range last = ranges.get(i);
        readSet.add(new ReadSetEntry(entry.key(), entry.rangeEnd(), last.revision(), last.count()));
      }
      return new TransactionPart(readSet, part.writes());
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

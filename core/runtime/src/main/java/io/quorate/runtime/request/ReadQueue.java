package io.quorate.runtime.request;

import io.quorate.runtime.StateMachine;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// The queries of one replica that need a state of a certain age, in batches. The leader confirms
/// one batch at a time; queries that arrive meanwhile gather for the next one. So the number of
/// queries costs no messages. A confirmed batch waits until the replica has applied everything that
/// the leader had committed:
///
///     gathering -> asked (one batch, by number) -> confirmed (with an index) -> ready
///
/// When the batch is ready, the state contains everything that was acknowledged before the batch was
/// *asked*, because the leader's index is newer than that. So the batch also tells the greatest
/// possible age of the state, for later queries that accept a bound ([io.quorate.runtime.Consistency#notOlderThan]).
///
/// If an answer is late, the leader is asked again under a new number. An answer to any of the
/// batch's numbers counts: the network may always be slower than the node asks.
///
/// An answer of the leader names its batch by number only, and it may be an answer to a question that
/// this node asked before it crashed. So the numbers begin at another place after each start.
public final class ReadQueue<S extends StateMachine<?>> {
  private record Confirmed<S extends StateMachine<?>>(
      long index, long askedAt, List<PendingQuery<S, ?>> queries) {}

  private List<PendingQuery<S, ?>> gathering = new ArrayList<>();
  private List<PendingQuery<S, ?>> asked = new ArrayList<>();
  private final ArrayDeque<Confirmed<S>> confirmed = new ArrayDeque<>();

  /// The last number, and the first one of the batch that is being asked.
  private long number;

  private long firstNumber;

  /// When the batch was asked first.
  private long askedAt;

  /// The answer is late, so the leader is asked for the same batch again.
  private boolean repeats;

  /// Everything that was acknowledged before this time is in the state.
  private OptionalLong completeUpTo = OptionalLong.empty();

  /// @param origin where the numbers begin: random, and another one after each start
  public ReadQueue(long origin) {
    this.number = origin;
  }

  void add(PendingQuery<S, ?> query) {
    gathering.add(query);
  }

  /// Whether everything that was acknowledged earlier than `bound` before `now` is in the state.
  boolean isWithin(Duration bound, long now) {
    return completeUpTo.isPresent() && now - completeUpTo.getAsLong() <= nanos(bound);
  }

  /// Everything that was acknowledged earlier than this before `now` is in the state, if that is
  /// known.
  public Optional<Duration> age(long now) {
    return completeUpTo.isPresent()
        ? Optional.of(Duration.ofNanos(now - completeUpTo.getAsLong()))
        : Optional.empty();
  }

  /// Nanoseconds in a `long` end after 292 years; a bound that long accepts any state.
  private static long nanos(Duration bound) {
    return bound.toDays() < 100_000 ? bound.toNanos() : Long.MAX_VALUE;
  }

  boolean isEmpty() {
    return gathering.isEmpty() && asked.isEmpty() && confirmed.isEmpty();
  }

  public boolean hasNextBatch() {
    return repeats || (asked.isEmpty() && !gathering.isEmpty());
  }

  /// Begins a batch, or repeats one, if that is due. Returns the number under which the leader is
  /// asked.
  public OptionalLong nextBatch(long now) {
    if (!hasNextBatch()) {
      return OptionalLong.empty();
    }
    number++;
    if (!repeats) {
      asked = gathering;
      gathering = new ArrayList<>();
      askedAt = now;
      firstNumber = number;
    }
    repeats = false;
    return OptionalLong.of(number);
  }

  /// The leader has refused the batch, or another one leads. The queries join those of the next
  /// batch. Answers to the old numbers are ignored, since they do not cover all of them.
  public void askAgain() {
    asked.addAll(gathering);
    gathering = asked;
    asked = new ArrayList<>();
    repeats = false;
  }

  /// Repeats the batch that is being asked if that was first done before `then`.
  ///
  /// @return whether this call has caused its first repetition
  public boolean repeatIfOlderThan(long then) {
    boolean isDue = !repeats && !asked.isEmpty() && askedAt - then < 0;
    repeats |= isDue;
    return isDue && number == firstNumber;
  }

  public void refused(long refusedNumber) {
    if (refusedNumber == number) {
      askAgain();
    }
  }

  public void confirmed(long confirmedNumber, long index) {
    if (confirmedNumber - firstNumber >= 0 && confirmedNumber - number <= 0 && !asked.isEmpty()) {
      confirmed.add(new Confirmed<>(index, askedAt, asked));
      asked = new ArrayList<>();
      repeats = false;
    }
  }

  /// Whether a state in which this much is applied may answer some of the queries.
  boolean isReady(long appliedIndex) {
    return !confirmed.isEmpty() && confirmed.element().index <= appliedIndex;
  }

  /// Takes these queries out.
  List<PendingQuery<S, ?>> ready(long appliedIndex) {
    List<PendingQuery<S, ?>> ready = new ArrayList<>();
    while (isReady(appliedIndex)) {
      Confirmed<S> batch = confirmed.remove();
      completeUpTo = OptionalLong.of(batch.askedAt);
      ready.addAll(batch.queries);
    }
    return ready;
  }

  /// Takes out the overdue queries. Confirmed batches that are empty then go as well: a replica
  /// that applies nothing more would keep them.
  List<PendingQuery<S, ?>> overdue(long now) {
    List<PendingQuery<S, ?>> overdue = new ArrayList<>();
    takeOverdue(gathering, now, overdue);
    takeOverdue(asked, now, overdue);
    confirmed.forEach(batch -> takeOverdue(batch.queries, now, overdue));
    confirmed.removeIf(batch -> batch.queries.isEmpty());
    repeats &= !asked.isEmpty();
    return overdue;
  }

  List<PendingQuery<S, ?>> removeAll() {
    List<PendingQuery<S, ?>> all = new ArrayList<>(gathering);
    all.addAll(asked);
    confirmed.forEach(batch -> all.addAll(batch.queries));
    gathering.clear();
    asked.clear();
    confirmed.clear();
    repeats = false;
    return all;
  }

  private static <S extends StateMachine<?>> void takeOverdue(
      List<PendingQuery<S, ?>> from, long now, List<PendingQuery<S, ?>> overdue) {
    from.removeIf(query -> query.isOverdue(now) && overdue.add(query));
  }
}

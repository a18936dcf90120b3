package io.quorate.checker.transaction;

import io.quorate.checker.Limit;
import java.time.Duration;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// Decides whether a level allows a history, and explains why not.
final class Judge {
  private final Isolation level;
  private final Limit limit;

  /// What a level says about a history.
  sealed interface Judgement {
    /// The level allows the history.
    ///
    /// @param order proves it
    record Allowed(Order order) implements Judgement {}

    record Forbidden(Explanation why) implements Judgement {}

    /// The search has ended without a result.
    ///
    /// @param limit that it has reached, for people
    record Open(String limit) implements Judgement {}
  }

  Judge(Isolation level, Limit limit) {
    this.level = level;
    this.limit = limit;
  }

  Judgement judge(TransactionHistory history) {
    Accesses accesses = Accesses.of(history, level);
    Optional<String> doubt = accesses.doubt();
    if (doubt.isPresent()) {
      return new Judgement.Open(doubt.get());
    }
    Optional<Explanation> fault = accesses.faults().at(level);
    if (fault.isPresent()) {
      return new Judgement.Forbidden(fault.get());
    }
    Finding finding = orderWithTimesOfWrites(accesses).orElseGet(() -> searchOrdered(accesses));
    if (finding instanceof Finding.Order order) {
      return new Judgement.Allowed(new Order(accesses, level, order.nodes()));
    }
    return finding instanceof Finding.Violation violation
        ? new Judgement.Forbidden(explain(accesses, violation))
        : new Judgement.Open(((Finding.Open) finding).limit());
  }

  private BooleanSupplier isTimeUp() {
    return isTimeUp(limit.time());
  }

  private static BooleanSupplier isTimeUp(Duration time) {
    long start = System.nanoTime();
    return () -> System.nanoTime() - start > time.toNanos();
  }

  /// Stores that answer reads from older states mostly still order their writes by time. To suppose
  /// that leaves few choices. Only an order is a result: a violation may be due to the supposition.
  private Optional<Finding> orderWithTimesOfWrites(Accesses accesses) {
    if (level != Isolation.STRONG_SESSION_SERIALIZABLE
        || !accesses.history().hasTimes()
        || accesses.reads().isAmbiguous()) {
      return Optional.empty();
    }
    KnownOrder known = KnownOrder.withTimesOfWrites(accesses, level);
    return Optional.of(new OrderSearch(known, isTimeUp(limit.time().dividedBy(4))).run())
        .filter(Finding.Order.class::isInstance);
  }

  /// Most stores respect time, or at least the order of each process, and that leaves fewer
  /// choices. So a search supposes it for all transactions but those for which it turns out to be
  /// wrong. An order that it finds is also a proof for this level.
  private Finding searchOrdered(Accesses accesses) {
    Isolation stronger = level.withOrder(accesses.history().hasTimes());
    BooleanSupplier isTimeUp = isTimeUp(limit.time().dividedBy(2));
    BitSet unordered = new BitSet();
    boolean isNew = stronger != level && !accesses.reads().isAmbiguous();
    while (isNew && !isTimeUp.getAsBoolean()) {
      Finding finding =
          new OrderSearch(new KnownOrder(accesses, stronger, unordered), isTimeUp).run();
      if (!(finding instanceof Finding.Violation violation)) {
        return finding instanceof Finding.Order ? finding : search(accesses, isTimeUp());
      }
      if (reduction(accesses, isTimeUp).isProof(violation.transactions())) {
        return violation;
      }
      int before = unordered.cardinality();
      unordered.or(violation.transactions());
      isNew = unordered.cardinality() > before;
    }
    return search(accesses, isTimeUp());
  }

  private Finding search(Accesses accesses, BooleanSupplier isTimeUp) {
    Optional<String> doubt = accesses.doubt();
    if (doubt.isPresent()) {
      return new Finding.Open(doubt.get());
    }
    Finding finding = searchOrder(accesses, isTimeUp);
    return finding instanceof Finding.Order && accesses.reads().isAmbiguous()
        ? new SourceSearch(accesses, () -> searchOrder(accesses, isTimeUp), isTimeUp).run()
        : finding;
  }

  private Finding searchOrder(Accesses accesses, BooleanSupplier isTimeUp) {
    return level.implies(Isolation.SNAPSHOT_ISOLATION)
        ? new OrderSearch(new KnownOrder(accesses, level), isTimeUp).run()
        : new SeenOrder(accesses, level).run();
  }

  private Reduction reduction(Accesses accesses, BooleanSupplier isTimeUp) {
    return new Reduction(
        accesses,
        part -> search(Accesses.of(part, level), isTimeUp) instanceof Finding.Violation,
        isTimeUp);
  }

  private Explanation explain(Accesses accesses, Finding.Violation violation) {
    Accesses few =
        Accesses.of(reduction(accesses, isTimeUp()).reduce(violation.transactions()), level);
    return level.implies(Isolation.SNAPSHOT_ISOLATION)
        ? new OrderReasons(few, level).explain()
        : new SeenReasons(few, level).explain();
  }
}

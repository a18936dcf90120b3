package io.quorate.histories;

import io.quorate.checker.transaction.Isolation;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The consistency levels: their definitions, relations and names. The command, its help and the
/// documents take them from here.
///
/// A read *sees* a write if it returns the value of this write or of a newer one on the same key.
public enum Level {
  LINEARIZABLE(
      "Each operation takes effect at one moment between its call and its answer.",
      "A read that returns a value although a newer one was written before the read began.",
      "linearizability, strict-consistency, atomic-consistency"),
  SEQUENTIAL(
      "All operations take effect in one order, which keeps the order of each process.",
      "Two processes that each miss the other's write.",
      "sequential-consistency, sc"),
  CAUSAL_CONVERGENT(
      "All writes have one order, in which causes come before effects. A process sees its own"
          + " writes, what it has read, and the causes of both.",
      "Two processes that see two writes in different orders.",
      "causal-plus, ccv"),
  CAUSAL_MEMORY(
      "Each process sees all writes in an order of its own, in which causes come before effects.",
      "A process that reads a value, then another one, and then the first one again.",
      "cm"),
  CAUSAL_WEAK(
      "A process does not read a value if it knows a newer one, whose writer knew the old one.",
      "An answer that is visible before its question.",
      "weak-causal, cc"),
  PRAM(
      "Each process sees all writes in an order of its own, which keeps the order of each process.",
      "A process that sees another one's later write, but not its earlier one.",
      "fifo-consistency, pipelined-ram"),
  WRITES_FOLLOW_READS(
      "A read that sees a write also sees what the writer had read before it.",
      "Values that each result from the other one.",
      "wfr, session-causality"),
  MONOTONIC_WRITES(
      "A read that sees a write also sees the earlier writes of the same process.",
      "Nothing by itself: single reads show a violation only together with monotonic reads.",
      "mw"),
  MONOTONIC_READS(
      "A read sees every write that earlier reads of its process have seen.",
      "A process that reads a new value and then an old one.",
      "mr"),
  READ_YOUR_WRITES(
      "A read sees all earlier writes of its process.",
      "A process that writes a value and then reads an older one.",
      "ryw, read-my-writes"),
  EVENTUAL(
      "When replicas had time to settle after the last write, all reads of a key return the same"
          + " value.",
      "Replicas that stay different.",
      "eventual-consistency"),

  STRICT_SERIALIZABLE(
      Isolation.STRICT_SERIALIZABLE,
      "Transactions take effect one after the other, each between its call and its answer.",
      "A transaction that misses another one, which had ended before it began.",
      "strict-serializability, external-consistency, strong-serializable, pl-ss"),
  STRONG_SNAPSHOT_ISOLATION(
      Isolation.STRONG_SNAPSHOT_ISOLATION,
      "Snapshot isolation, and each snapshot contains all transactions that had ended before.",
      "An old snapshot.",
      ""),
  STRONG_SESSION_SERIALIZABLE(
      Isolation.STRONG_SESSION_SERIALIZABLE,
      "Transactions take effect one after the other, in an order that keeps the order of each"
          + " session.",
      "A transaction that misses an earlier one of its session.",
      ""),
  STRONG_SESSION_SNAPSHOT_ISOLATION(
      Isolation.STRONG_SESSION_SNAPSHOT_ISOLATION,
      "Snapshot isolation, and each snapshot contains the earlier transactions of the session.",
      "A snapshot that is older than the session's last transaction.",
      "strong-session-si"),
  SERIALIZABLE(
      Isolation.SERIALIZABLE,
      "Transactions take effect one after the other, in any order.",
      "Write skew: two transactions each read what the other one overwrites (G2).",
      "pl-3"),
  SNAPSHOT_ISOLATION(
      Isolation.SNAPSHOT_ISOLATION,
      "A transaction reads from a snapshot. Of two that overlap and write the same key, only one"
          + " commits.",
      "Lost updates; snapshots of which none contains the other (long fork).",
      "pl-si"),
  TRANSACTIONAL_CAUSAL(
      Isolation.CAUSAL_CONVERGENT,
      "A transaction that sees another one also sees everything that came before it: in its"
          + " session, or because it was read.",
      "An effect without its cause.",
      "tcc, transactional-causal-consistency"),
  READ_ATOMIC(
      Isolation.READ_ATOMIC,
      "A transaction sees all writes of another one, or none. It sees its session's last one.",
      "Fractured reads: one of two values that were written together, and the old other one.",
      "ra, read-atomicity"),
  MONOTONIC_ATOMIC_VIEW(
      Isolation.MONOTONIC_ATOMIC_VIEW,
      "After a transaction has seen a write of another one, it sees all of the other's writes.",
      "A new value first, and then an old one that was replaced together with it.",
      "mav"),
  READ_COMMITTED(
      Isolation.READ_COMMITTED,
      "A transaction sees only final values of committed transactions, and no two see each other.",
      "Aborted and intermediate reads (G1a, G1b), circular information flow (G1c).",
      "rc, pl-2"),
  READ_UNCOMMITTED(
      Isolation.READ_UNCOMMITTED,
      "Of two transactions that write the same keys, one overwrites the other on all of them.",
      "Dirty writes (G0).",
      "ru, pl-1");

  private final Optional<Isolation> isolation;
  private final String definition;
  private final String forbids;

  /// Separated by commas.
  private final String otherNames;

  Level(String definition, String forbids, String otherNames) {
    this(Optional.empty(), definition, forbids, otherNames);
  }

  Level(Isolation isolation, String definition, String forbids, String otherNames) {
    this(Optional.of(isolation), definition, forbids, otherNames);
  }

  Level(Optional<Isolation> isolation, String definition, String forbids, String otherNames) {
    this.isolation = isolation;
    this.definition = definition;
    this.forbids = forbids;
    this.otherNames = otherNames;
  }

  /// The name in `--model`.
  public String word() {
    return isolation
        .map(Isolation::word)
        .orElseGet(() -> name().toLowerCase(Locale.ROOT).replace('_', '-'));
  }

  /// The level of the checker, if this is a level of transactions.
  public Optional<Isolation> isolation() {
    return isolation;
  }

  /// What it guarantees, in a sentence.
  public String definition() {
    return definition;
  }

  /// The typical behaviour that weaker levels allow and this one does not.
  public String forbids() {
    return forbids;
  }

  /// Other names that have only this meaning.
  public List<String> otherNames() {
    return otherNames.isEmpty() ? List.of() : List.of(otherNames.split(", "));
  }

  /// Whether an object has this level.
  public boolean appliesTo(ObjectKind object) {
    return object == ObjectKind.TXN
        ? isolation.isPresent()
        : isolation.isEmpty()
            && (object.isRegisters() || this == LINEARIZABLE || this == SEQUENTIAL);
  }

  /// The levels of an object, the strongest first.
  public static List<Level> of(ObjectKind object) {
    return Stream.of(values()).filter(level -> level.appliesTo(object)).toList();
  }

  /// Whether each history with this level also has the other one.
  boolean implies(Level other) {
    if (isolation.isPresent() && other.isolation.isPresent()) {
      return isolation.get().implies(other.isolation.get());
    }
    return this == other || weaker().stream().anyMatch(each -> each.implies(other));
  }

  /// The strongest levels among those that this one implies.
  public List<Level> next() {
    List<Level> implied =
        Stream.of(values()).filter(other -> other != this && implies(other)).toList();
    List<Level> next = new ArrayList<>(implied);
    next.removeIf(each -> implied.stream().anyMatch(other -> other != each && other.implies(each)));
    return next;
  }

  /// The weakest levels among those that imply this one.
  public List<Level> previous() {
    return Stream.of(values()).filter(other -> other.next().contains(this)).toList();
  }

  /// For single operations.
  private Set<Level> weaker() {
    return switch (this) {
      case LINEARIZABLE -> EnumSet.of(SEQUENTIAL);
      case SEQUENTIAL -> EnumSet.of(CAUSAL_CONVERGENT, CAUSAL_MEMORY);
      case CAUSAL_CONVERGENT ->
          EnumSet.of(
              CAUSAL_WEAK,
              WRITES_FOLLOW_READS,
              MONOTONIC_WRITES,
              MONOTONIC_READS,
              READ_YOUR_WRITES);
      case CAUSAL_MEMORY -> EnumSet.of(CAUSAL_WEAK, PRAM);
      default -> EnumSet.noneOf(Level.class);
    };
  }
}

package io.quorate.histories;

import java.util.List;
import java.util.Optional;

/// A name that different systems and papers give to different levels. The command does not choose
/// one of them, but lists them.
public record AmbiguousName(String word, List<Meaning> meanings) {
  private static final List<Meaning> SNAPSHOTS =
      List.of(
          new Meaning(Level.SNAPSHOT_ISOLATION, "a snapshot may be old (Elle)"),
          new Meaning(
              Level.STRONG_SESSION_SNAPSHOT_ISOLATION,
              "it contains the session's transactions (dbcop, PolySI)"),
          new Meaning(Level.STRONG_SNAPSHOT_ISOLATION, "it contains all that had ended"));

  private static final List<Meaning> SERIAL =
      List.of(
          new Meaning(Level.SERIALIZABLE, "in any order (Elle)"),
          new Meaning(
              Level.STRONG_SESSION_SERIALIZABLE, "in the order of each session (dbcop, PolySI)"),
          new Meaning(Level.STRICT_SERIALIZABLE, "in an order that respects real time"));

  public static final List<AmbiguousName> ALL =
      List.of(
          new AmbiguousName(
              "causal",
              List.of(
                  new Meaning(Level.CAUSAL_CONVERGENT, "with one order of writes for all (CCv)"),
                  new Meaning(Level.CAUSAL_MEMORY, "with an order for each process (CM)"),
                  new Meaning(Level.CAUSAL_WEAK, "what both have in common (CC)"),
                  new Meaning(Level.TRANSACTIONAL_CAUSAL, "for transactions"))),
          new AmbiguousName(
              "session",
              List.of(
                  new Meaning(Level.READ_YOUR_WRITES, "in most descriptions of databases"),
                  new Meaning(Level.CAUSAL_CONVERGENT, "all four session guarantees"),
                  new Meaning(Level.STRONG_SESSION_SERIALIZABLE, "for transactions"))),
          new AmbiguousName(
              "repeatable-read",
              List.of(
                  new Meaning(Level.SNAPSHOT_ISOLATION, "what PostgreSQL provides"),
                  new Meaning(Level.SERIALIZABLE, "Adya's definition, without ranges of keys"))),
          new AmbiguousName("snapshot", SNAPSHOTS),
          new AmbiguousName("si", SNAPSHOTS),
          new AmbiguousName("serializability", SERIAL),
          new AmbiguousName("ser", SERIAL),
          new AmbiguousName(
              "strong",
              List.of(
                  new Meaning(Level.LINEARIZABLE, "for single operations"),
                  new Meaning(Level.STRICT_SERIALIZABLE, "for transactions"))),
          new AmbiguousName(
              "atomic",
              List.of(
                  new Meaning(Level.LINEARIZABLE, "for single operations"),
                  new Meaning(Level.READ_ATOMIC, "for transactions: all or nothing is visible"),
                  new Meaning(Level.STRICT_SERIALIZABLE, "for transactions without overlap"))));

  /// @param usage which systems use the name for the level, or for what
  public record Meaning(Level level, String usage) {
    /// The name to use instead.
    public String model() {
      return level.word() + (level.isolation().isPresent() ? ":txn" : ":kv");
    }
  }

  static Optional<AmbiguousName> named(String word) {
    return ALL.stream().filter(name -> name.word.equals(word)).findFirst();
  }

  /// A line for each meaning.
  List<String> lines() {
    int width = meanings.stream().mapToInt(each -> each.model().length()).max().orElseThrow();
    return meanings.stream()
        .map(each ->
            "  %s  %s"
                .formatted(each.model() + " ".repeat(width - each.model().length()), each.usage()))
        .toList();
  }
}

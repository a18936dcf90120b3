package io.quorate.wal.memory;

import java.util.random.RandomGenerator;

/// Decides which unsynced changes survive a crash.
///
/// It is called once for each written sector, each file that grew and each operation of the
/// directory, always in the same order. So a seeded generator, or a list, gives the same outcome
/// every time.
@FunctionalInterface
public interface CrashOutcome {
  /// All unsynced changes are lost.
  CrashOutcome LOSE_ALL = (_, _) -> 0;

  /// All unsynced changes survive.
  CrashOutcome KEEP_ALL = (_, versions) -> versions - 1;

  /// Chooses one of the versions since the last sync.
  ///
  /// @param what the name of the sector, file or entry, for messages
  /// @param versions the number of versions, at least 2: the first is the durable one, the last the
  ///   newest
  /// @return the number of the version that survives, from 0
  int choose(String what, int versions);

  /// A crash that keeps a random part of the changes.
  static CrashOutcome random(RandomGenerator random) {
    double kept = random.nextDouble();
    return (_, versions) ->
        random.nextDouble() < kept ? versions - 1 : random.nextInt(versions - 1);
  }
}

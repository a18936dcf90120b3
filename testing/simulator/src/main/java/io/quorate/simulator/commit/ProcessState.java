package io.quorate.simulator.commit;

import java.util.List;
import java.util.Optional;

/// The state of a process of a simulated transaction, for display.
///
/// @param up whether it runs
/// @param reachable whether others can reach it
/// @param phase in its protocol
/// @param inDoubt whether it has voted Yes and does not know the outcome
/// @param steps the steps that it has taken
/// @param log the records of its log
/// @param durable how many of them survive a crash
/// @param account of a participant
public record ProcessState(
    boolean up,
    boolean reachable,
    String phase,
    boolean inDoubt,
    int steps,
    List<String> log,
    int durable,
    Optional<Account> account) {
  /// @param locked whether prepared work blocks other transactions
  public record Account(long balance, boolean locked) {}

  /// The decision log, which is replicated and has no process of its own here.
  public static final ProcessState OTHER =
      new ProcessState(true, true, "", false, 0, List.of(), 0, Optional.empty());

  public ProcessState {
    log = List.copyOf(log);
  }
}

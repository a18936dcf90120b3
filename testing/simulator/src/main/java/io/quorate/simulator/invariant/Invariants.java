package io.quorate.simulator.invariant;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Settings;
import java.util.ArrayList;
import java.util.List;

/// Creates the invariants.
public final class Invariants {
  private Invariants() {}

  /// Creates the invariants of one group.
  ///
  /// @param settings of the nodes
  public static List<Observer> all(Settings settings) {
    List<Observer> all = new ArrayList<>(ofProtocol(settings.engine()));
    all.addAll(
        List.of(
            new MonotonicTermsAndCommit(),
            new DurableWritesSurvive(),
            new RestartsDoNotGoBack(),
            new ReleasedLogsStillCount(),
            new LeadersHearAQuorum(settings),
            new StateMachineSafety(),
            new AppliedAtMostOnce(),
            new UnappliedEntriesAreBounded(settings),
            new OutcomesMatchLog(),
            new ReplicasConverge()));
    return all;
  }

  private static List<Observer> ofProtocol(EngineName engine) {
    return switch (engine) {
      case RAFT -> {
        CommittedEntries committed = new CommittedEntries();
        yield List.of(
            new OneLeaderPerTerm(),
            new OneVotePerTerm(),
            new LogMatching(),
            new DurableBeforeAcknowledged(),
            new OwnTermCommitsFirst(committed),
            new CommittedOnMajority(committed),
            new LeaderCompleteness(committed),
            new MembersChangeInSteps(),
            new ReadIndexIsCurrent(committed),
            new LeasePromisesAreKept());
      }
      case MULTI_PAXOS ->
          List.of(new OneValuePerBallot(), new PromisesAreKept(), new ChosenByQuorum());
    };
  }
}

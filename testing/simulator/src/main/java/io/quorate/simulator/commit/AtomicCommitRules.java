package io.quorate.simulator.commit;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.CommitOutcome;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Checks a transaction when its simulation has ended.
///
/// - AC1: all processes that decide make the same decision.
/// - AC2: no process reverses its decision, not even after a restart.
/// - AC3: the transaction commits only if all participants have voted Yes.
/// - AC4: it commits if all vote Yes and there are no faults.
/// - AC5: if all processes are up again, all decide.
///
/// The sum of all accounts must not change, either.
final class AtomicCommitRules {
  /// The decision of a process.
  record Decision(NodeId process, CommitOutcome outcome) {}

  /// The facts of a run.
  ///
  /// @param decisions in order, also repeated ones
  /// @param yes the participants that have voted Yes
  /// @param inDoubt the running processes that do not know the outcome
  /// @param undisturbed whether there were no faults and all participants could vote Yes
  /// @param allBack whether all processes run and can be reached
  /// @param damages the heuristic damage that processes have reported
  /// @param stops violations that processes have detected themselves
  /// @param settled whether no resource has prepared work left
  record Facts(
      List<NodeId> participants,
      List<Decision> decisions,
      Set<NodeId> yes,
      Set<NodeId> inDoubt,
      boolean undisturbed,
      boolean allBack,
      List<String> damages,
      List<String> stops,
      boolean settled,
      long moneyBefore,
      long moneyAfter) {}

  private final Facts facts;

  private AtomicCommitRules(Facts facts) {
    this.facts = facts;
  }

  static CommitVerdict check(Facts facts) {
    return new AtomicCommitRules(facts).verdict();
  }

  private CommitVerdict verdict() {
    List<String> broken = broken();
    if (!broken.isEmpty()) {
      return new CommitVerdict(CommitVerdict.Kind.INCONSISTENT, broken);
    }
    if (!facts.damages().isEmpty()) {
      return new CommitVerdict(CommitVerdict.Kind.DAMAGED, facts.damages());
    }
    if (!facts.inDoubt().isEmpty()) {
      return new CommitVerdict(CommitVerdict.Kind.BLOCKED, List.of(facts.inDoubt() + " in doubt"));
    }
    return new CommitVerdict(
        has(CommitOutcome.COMMITTED) ? CommitVerdict.Kind.COMMITTED : CommitVerdict.Kind.ABORTED,
        List.of());
  }

  private List<String> broken() {
    List<String> broken = new ArrayList<>(facts.stops());
    if (has(CommitOutcome.COMMITTED) && has(CommitOutcome.ABORTED)) {
      broken.add(
          "%s committed and %s aborted"
              .formatted(
                  processesWith(CommitOutcome.COMMITTED), processesWith(CommitOutcome.ABORTED)));
      processesWith(CommitOutcome.COMMITTED).stream()
          .filter(processesWith(CommitOutcome.ABORTED)::contains)
          .forEach(each -> broken.add(each + " has reversed its decision"));
    }
    if (has(CommitOutcome.COMMITTED) && !facts.yes().containsAll(facts.participants())) {
      broken.add("committed, but only " + facts.yes() + " had voted yes");
    }
    if (facts.undisturbed()
        && !processesWith(CommitOutcome.COMMITTED).containsAll(facts.participants())) {
      broken.add("there were no faults, but not all participants committed");
    }
    if (facts.allBack() && !facts.inDoubt().isEmpty()) {
      broken.add("all processes run again, but %s are in doubt".formatted(facts.inDoubt()));
    }
    if (broken.isEmpty() && facts.damages().isEmpty() && facts.allBack()) {
      judgeResources(broken);
    }
    return broken;
  }

  private void judgeResources(List<String> broken) {
    if (!facts.settled()) {
      broken.add("prepared work is left without a process that knows it");
    } else if (facts.moneyBefore() != facts.moneyAfter()) {
      broken.add(
          "the accounts held %d before and hold %d after"
              .formatted(facts.moneyBefore(), facts.moneyAfter()));
    }
  }

  private boolean has(CommitOutcome outcome) {
    return !processesWith(outcome).isEmpty();
  }

  private Set<NodeId> processesWith(CommitOutcome outcome) {
    Set<NodeId> who = new LinkedHashSet<>();
    for (Decision each : facts.decisions()) {
      if (each.outcome() == outcome) {
        who.add(each.process());
      }
    }
    return who;
  }
}

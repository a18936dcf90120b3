package io.quorate.protocol.commit;

import io.quorate.protocol.NodeId;
import java.util.List;

/// The events of a process, for its host.
public sealed interface CommitEvent {
  /// This process knows the outcome. A coordinator's host may answer the client.
  record Decided(CommitOutcome outcome) implements CommitEvent {
    @Override
    public String toString() {
      return "decides: " + outcome;
    }
  }

  /// This participant is in doubt and has waited for too long: another coordinator should take over
  /// ([CommitInput.TakeOver]). Repeated until it knows the outcome.
  record InDoubt(List<NodeId> participants) implements CommitEvent {
    public InDoubt {
      participants = List.copyOf(participants);
    }

    @Override
    public String toString() {
      return "is in doubt";
    }
  }

  /// This process acts as coordinator, and cannot decide before the first coordinator, or one of
  /// these participants, answers. Repeated until then.
  record Blocked(List<NodeId> unreachable) implements CommitEvent {
    public Blocked {
      unreachable = List.copyOf(unreachable);
    }

    @Override
    public String toString() {
      return "is blocked: only "
          + (unreachable.isEmpty() ? "the coordinator" : unreachable + " or the coordinator")
          + " can know";
    }
  }

  /// The resource has ended the work with another outcome, or has lost it (XA calls this a
  /// heuristic outcome). An operator has to repair that, so the records stay.
  record HeuristicOutcome(CommitOutcome wanted, ResourceAnswer.WorkState seen)
      implements CommitEvent {
    @Override
    public String toString() {
      return "damage: cannot %s, the resource answered: %s".formatted(wanted, seen);
    }
  }

  /// This participant has applied the outcome. After a commit its records must stay until the
  /// coordinator has [Ended]: another participant may still be in doubt and ask, and a participant
  /// without records answers abort.
  record Finished() implements CommitEvent {
    @Override
    public String toString() {
      return "has finished";
    }
  }

  /// The decision log has removed the transaction before this coordinator had an answer. No
  /// participant waits for the outcome any more, and it cannot be found out.
  record OutcomeLost() implements CommitEvent {
    @Override
    public String toString() {
      return "cannot know the outcome";
    }
  }

  /// This coordinator has nothing left to do. After a commit all participants have finished and
  /// will not be asked any more, so all records may be removed.
  record Ended() implements CommitEvent {
    @Override
    public String toString() {
      return "ends";
    }
  }
}

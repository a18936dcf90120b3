package io.quorate.protocol.repair;

import io.quorate.protocol.NodeId;
import java.util.SortedMap;

/// What a replica knows when it steps its [PartSearch].
///
/// @param now in nanoseconds
/// @param others the other members of the group
/// @param commandWaits whether a committed command needs a damaged part
/// @param lostElsewhere from which entry on another member does without the part that is asked for;
///   `Long.MAX_VALUE` if none has said so
public record Situation(
    long now,
    SortedMap<NodeId, Member> others,
    long appliedIndex,
    boolean commandWaits,
    long lostElsewhere) {

  /// @param mayHaveState false for a new member that was never started, for which nobody waits
  public record Member(Ability ability, boolean mayHaveState) {}

  /// What the release of a member can do.
  public enum Ability {
    UNKNOWN,
    /// It sends only its whole state.
    SNAPSHOTS,
    /// It says that it lacks a part although a restart could make that again.
    PARTS,
    /// It gives up a part before it says that it lacks it.
    GIVING_UP
  }

  Ability abilityOf(NodeId member) {
    Member known = others.get(member);
    return known == null ? Ability.UNKNOWN : known.ability;
  }
}

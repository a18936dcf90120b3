package io.quorate.simulator.invariant;

import io.quorate.runtime.codec.NodeRecord;
import io.quorate.simulator.world.LogState;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;
import java.util.stream.LongStream;

/// A restarted node finds everything that was durable, and of the records submitted later the first
/// ones or none. Only a snapshot may replace a log that does not reach it.
///
/// This does not apply to rebuilt disks. [CommittedOnMajority], [LeaderCompleteness] and
/// [OneVotePerTerm] check that they have forgotten nothing important.
final class DurableWritesSurvive implements Observer {
  private static final Rule RULE = Rule.of(DurableWritesSurvive.class);

  @Override
  public void onStart(Member member) {
    if (member.diskLoss().isPresent() || member.hasRebuiltLog()) {
      return;
    }
    LogState possible = member.durable().copy();
    if (explains(possible, member.submitted())
        || (member.machine().hasRebuiltDisk()
            && leadsToLostSnapshot(possible, member.submitted()))) {
      return;
    }
    for (NodeRecord record : member.pending()) {
      possible.add(record);
      if (explains(possible, member.submitted())) {
        return;
      }
    }
    throw RULE.broken(
        "node %s restarts with %s and a log up to %s; durable were %s and a log up to %s"
            .formatted(
                member.id(),
                member.submitted().hardState(),
                member.submitted().last(),
                member.durable().hardState(),
                member.durable().last()));
  }

  /// Another member's older snapshot may replace a damaged one. For Multi-Paxos a [LogState] ends
  /// with the snapshot, so the accepted values must fill the gap.
  private static boolean leadsToLostSnapshot(LogState written, LogState found) {
    return found.lastIndex() < written.lastIndex()
        && found.hardState().equals(written.hardState())
        && LongStream.rangeClosed(found.lastIndex() + 1, written.lastIndex())
            .allMatch(slot -> found.acceptances().at(slot).isPresent());
  }

  /// Whether a start finds this log on a disk with those records, and perhaps a newer snapshot.
  private static boolean explains(LogState written, LogState found) {
    return written.endsLike(found)
        || (found.last().equals(found.base())
            && !written.holds(found.base())
            && found.hardState().equals(written.hardState()));
  }
}

package io.quorate.simulator.invariant;

import io.quorate.runtime.ReplicaStatus;
import io.quorate.runtime.codec.NodeRecord;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.simulator.world.HostedReplica;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/// A restarted member knows, before it hears of any peer, that everything is committed which it had
/// applied when it began its last durable write. This holds from cluster version 0.5 on, and not
/// for a lost or rebuilt log.
final class RestartsDoNotGoBack implements Observer.OnSubmit, Observer.OnPersist, Observer.OnRun {
  private static final Rule RULE = Rule.of(RestartsDoNotGoBack.class);

  /// What a member had applied when it submitted its records.
  private static final class Applied {
    final ArrayDeque<Long> pending = new ArrayDeque<>();
    long durable;

    void forget() {
      int count = pending.size();
      pending.clear();
      pending.addAll(Collections.nCopies(count, 0L));
      durable = 0;
    }
  }

  private final Map<Member, Applied> members = new HashMap<>();

  private Applied of(Member member) {
    return members.computeIfAbsent(member, _ -> new Applied());
  }

  @Override
  public void onSubmit(Member member, NodeRecord record) {
    if (Member.releasesReplica(record)) {
      of(member).forget();
    }
    of(member).pending.add(member.hosted().map(RestartsDoNotGoBack::indexToKeep).orElse(0L));
  }

  /// What only a snapshot has does not count: if that is damaged, an older one may replace it.
  private static long indexToKeep(HostedReplica replica) {
    ReplicaStatus status = replica.status();
    boolean applies =
        ClusterVersion.INITIAL.isBefore(replica.process().clusterVersion())
            && status.engine().configuration().isMember(status.engine().self())
            && status.appliedIndex() > status.snapshotIndex();
    return applies ? status.appliedIndex() : 0;
  }

  @Override
  public void onPersist(Member member, NodeRecord record) {
    Applied applied = of(member);
    applied.durable = Math.max(applied.durable, applied.pending.remove());
  }

  @Override
  public void onStart(Member member) {
    of(member).pending.clear();
    if (member.diskLoss().isPresent() || member.hasRebuiltLog()) {
      members.remove(member);
    }
  }

  @Override
  public void onRun(Member member, ReplicaStatus before, ReplicaStatus after) {
    RULE.require(
        before.engine().commitIndex() >= of(member).durable,
        "node %s restarts with commit index %d, but had applied entry %d before its last write",
        member.id(),
        before.engine().commitIndex(),
        of(member).durable);
  }
}

package io.quorate.simulator.invariant;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.raft.Entry;
import io.quorate.protocol.raft.EntryId;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.runtime.codec.NodeRecord;
import io.quorate.simulator.world.LogState;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/// When a node first learns that an entry is committed, a quorum has it on disk. All nodes learn
/// the same entry for an index.
///
/// A disk that is lost later counts with its former content, because its acknowledgement may have
/// been in flight.
final class CommittedOnMajority implements Observer.OnSubmit, Observer.OnRun {
  private static final Rule RULE = Rule.of(CommittedOnMajority.class);

  private final CommittedEntries committed;
  private final List<Member> members = new ArrayList<>();

  /// All configurations that any log has contained, by index.
  private final NavigableMap<Long, Set<Configuration>> configurations = new TreeMap<>();

  /// The index of the last committed configuration.
  private long decided;

  CommittedOnMajority(CommittedEntries committed) {
    this.committed = committed;
  }

  @Override
  public void onStart(Member member) {
    if (!members.contains(member)) {
      members.add(member);
    }
    know(0, member.group().founders());
  }

  @Override
  public void onSubmit(Member member, NodeRecord record) {
    if (record instanceof NodeRecord.RaftEntries(_, var entries)) {
      for (Entry entry : entries) {
        if (entry.content() instanceof Content.Membership(_, var configuration)) {
          know(entry.index(), configuration);
        }
      }
    }
  }

  private void know(long index, Configuration configuration) {
    configurations.computeIfAbsent(index, _ -> new LinkedHashSet<>()).add(configuration);
  }

  @Override
  public void onRun(Member member, ReplicaStatus before, ReplicaStatus after) {
    if (!configurations.containsKey(after.engine().configurationIndex())) {
      // The configuration of a snapshot counts from its end on.
      know(after.engine().configurationIndex(), after.engine().configuration());
    }
    long commit = after.engine().commitIndex();
    LogState log = member.submitted();
    // A restored node knows from the start that the entry of its snapshot is committed.
    long known = Math.min(before.engine().commitIndex(), committed.lastIndex());
    long from = Math.max(known + 1, log.base().index());
    for (long index = from; index <= commit; index++) {
      if (index <= committed.lastIndex()) {
        RULE.require(
            log.termAt(index) == committed.termAt(index),
            "node %s considers entry %d of term %d committed, but that of term %d was committed",
            member.id(),
            index,
            log.termAt(index),
            committed.termAt(index));
      } else {
        committed.add(index, log.termAt(index));
        requireQuorum(member, new EntryId(log.termAt(index), index));
      }
    }
    long latest = after.engine().configurationIndex();
    if (decided < latest && latest <= commit) {
      decided = latest;
      // A snapshot may end at an index where another log had a configuration that was replaced.
      know(decided, after.engine().configuration());
    }
  }

  /// The quorum may be one of the last committed configuration or of any later one in some log,
  /// because the leader may have used another configuration than this node.
  private void requireQuorum(Member member, EntryId entry) {
    List<NodeId> holders = new ArrayList<>();
    for (Member each : members) {
      if (each.durable().holds(entry)) {
        holders.add(each.id());
      }
    }
    RULE.require(
        isQuorum(holders, member.submitted(), entry.index()),
        "node %s considers entry %s committed, but only %s have it on disk",
        member.id(),
        entry,
        holders);
  }

  /// No later configuration can exist before a joint one is committed, so that entry needs both of
  /// its own majorities.
  private boolean isQuorum(List<NodeId> holders, LogState log, long index) {
    if (index > log.base().index()
        && log.entry(index).content() instanceof Content.Membership(_, var configuration)
        && configuration.isJoint()) {
      return configuration.isQuorum(holders::contains);
    }
    return isQuorumOfAny(holders);
  }

  private boolean isQuorumOfAny(List<NodeId> holders) {
    for (Set<Configuration> possible : configurations.tailMap(decided).values()) {
      for (Configuration each : possible) {
        if (each.isQuorum(holders::contains)) {
          return true;
        }
      }
    }
    return false;
  }
}

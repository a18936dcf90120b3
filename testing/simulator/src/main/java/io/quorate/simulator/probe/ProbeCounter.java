package io.quorate.simulator.probe;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KvResult;
import io.quorate.protocol.Content;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.multipaxos.MultiPaxosMessage;
import io.quorate.protocol.multipaxos.Value;
import io.quorate.protocol.raft.EntryId;
import io.quorate.protocol.raft.RaftMessage;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.runtime.codec.NodeRecord;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.simulator.world.LogState;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.ReplicatedGroup;
import io.quorate.store.StoreStatus;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Counts how often a group reaches each [Probe].
public final class ProbeCounter
    implements Observer.OnSubmit,
        Observer.OnPersist,
        Observer.OnSend,
        Observer.OnReceive,
        Observer.OnRun {
  private record Question(NodeId asked, NodeId asker) {}

  /// @param at on the clock of the leader
  private record Acknowledgement(long index, long at) {}

  /// No node that runs leaves a message unprocessed for so long.
  private static final long PAUSE_NANOS = 1_000_000_000;

  private static final Value NOTHING = new Value(0, new Content.Empty());

  private final Map<Probe, Long> reached = new EnumMap<>(Probe.class);

  /// The last log entry that each candidate has reported to each node.
  private final Map<Question, EntryId> logsSaid = new HashMap<>();

  /// The nodes that have asked a leader for a read index since it last received an answer to a
  /// heartbeat.
  private final Set<Question> sinceHeartbeatReply = new HashSet<>();

  /// The last message that each node has received, if that acknowledges entries.
  private final Map<NodeId, Acknowledgement> acknowledged = new HashMap<>();

  /// The leader that each learner has forgotten, until it knows one again.
  private final Map<NodeId, NodeId> forgotten = new HashMap<>();

  public ProbeCounter() {}

  /// The probes that were reached, with their counts.
  public Map<Probe, Long> reached() {
    return reached;
  }

  private void reach(Probe probe) {
    reached.merge(probe, 1L, Long::sum);
  }

  private void reachIf(boolean condition, Probe probe) {
    if (condition) {
      reach(probe);
    }
  }

  // ---- disks

  @Override
  public void onStart(Member member) {
    LogState found = member.submitted();
    LogState known = member.durable();
    reachIf(found.hasSkippedEntries(), Probe.ENTRIES_AFTER_DELETED_SEGMENTS);
    reachIf(found.hardState().vote().isPresent(), Probe.VOTE_REMEMBERED);
    reachIf(member.diskLoss().isEmpty() && !found.endsLike(known), Probe.UNREPORTED_WRITE_SURVIVES);
  }

  @Override
  public void onStartFailed(Machine machine, RuntimeException why) {
    reach(Probe.UNREADABLE_DISK);
  }

  @Override
  public void onDamageFound(Machine machine) {
    reach(Probe.DAMAGE_FOUND);
  }

  @Override
  public void onDiskRebuilt(Machine machine) {
    reach(Probe.DISK_REBUILT);
  }

  @Override
  public void onStored(Member member, StoreStatus before, StoreStatus after) {
    reachIf(after.copiedKeysRevision() > before.copiedKeysRevision(), Probe.KEYS_COPIED);
    reachIf(after.cleanedFiles() > before.cleanedFiles(), Probe.FILE_CLEANED);
    reachIf(after.dividedFiles() > before.dividedFiles(), Probe.FILE_DIVIDED);
  }

  @Override
  public void onLoaded(Member member, boolean starts, StoreStatus loaded) {
    reachIf(starts && loaded.copiedKeysRevision() > 0, Probe.COPIED_KEYS_READ);
    reachIf(!starts && loaded.files() > 0, Probe.FILES_FETCHED);
  }

  @Override
  public void onLogRead(Machine machine, boolean hasSucceeded) {
    reach(hasSucceeded ? Probe.LOG_READ : Probe.LOG_READ_FAILED);
  }

  @Override
  public void onLogDiscarded(Member member) {
    reach(Probe.LOG_DISCARDED);
  }

  @Override
  public void onTailTruncated(Machine machine) {
    reach(Probe.TAIL_CUT);
  }

  @Override
  public void onSubmit(Member member, NodeRecord record) {
    reachIf(
        record instanceof NodeRecord.RaftEntries(_, var entries)
            && entries.getFirst().index() <= member.submitted().lastIndex(),
        Probe.SUFFIX_REPLACED);
    reachIf(Member.installsSnapshot(record), Probe.SNAPSHOT_INSTALLED);
    reachIf(Member.releasesReplica(record), Probe.REPLICA_RELEASED);
  }

  @Override
  public void onPersist(Member member, NodeRecord record) {
    reachIf(
        record instanceof NodeRecord.RaftEntries(_, var entries)
            && !member.submitted().holds(entries.getLast().id()),
        Probe.LATE_COMPLETION);
  }

  // ---- messages

  @Override
  public void onSend(Member member, NodeId to, PeerMessage message) {
    switch (message) {
      case PeerMessage.Protocol(_, RaftMessage raft) -> sends(member, to, raft);
      case PeerMessage.Protocol(_, MultiPaxosMessage paxos) -> sends(paxos);
      case PeerMessage.ForwardRefused _ -> reach(Probe.FORWARD_REFUSED);
      case PeerMessage.SnapshotBlock _ -> {
        reach(Probe.SNAPSHOT_SENT);
        reachIf(
            member.status().filter(Engine.Status::leads).isEmpty(),
            Probe.SNAPSHOT_SENT_BY_FOLLOWER);
      }
      case PeerMessage.SnapshotUnavailable _ -> {
        reach(Probe.SNAPSHOT_UNAVAILABLE);
        reachIf(
            member.group().isDropped() && isRebuilding(member.group(), to),
            Probe.REBUILD_MEETS_DROPPED_GROUP);
      }
      case PeerMessage.WakeRequest _ ->
          reachIf(
              member.status().filter(status -> isLearner(member, status)).isPresent(),
              Probe.LEARNER_ASKS_FOR_LEADER);
      case PeerMessage.Protocol _,
          PeerMessage.Register _,
          PeerMessage.Forward _,
          PeerMessage.SnapshotRequest _,
          PeerMessage.ChangeCheckRequest _,
          PeerMessage.ChangeCheckResponse _,
          PeerMessage.NodeHeartbeat _,
          PeerMessage.Version _,
          PeerMessage.VersionReport _,
          PeerMessage.Incarnations _,
          PeerMessage.Marks _,
          PeerMessage.Addresses _,
          PeerMessage.NodeHealth _,
          PeerMessage.StateChecksum _,
          PeerMessage.DiskRebuildRequest _,
          PeerMessage.AncestryReport _,
          PeerMessage.InventoryRequest _,
          PeerMessage.InventoryResponse _,
          PeerMessage.DiskRebuildResponse _,
          PeerMessage.Notice _,
          PeerMessage.RejoinRequest _,
          PeerMessage.RejoinResponse _,
          PeerMessage.NotMember _,
          PeerMessage.CopyCheckRequest _,
          PeerMessage.CopyCheckResponse _,
          PeerMessage.ChangeHeld _,
          PeerMessage.ForcedRemoval _,
          PeerMessage.StatePartRequest _,
          PeerMessage.StatePart _ -> {}
    }
  }

  private static boolean isRebuilding(ReplicatedGroup group, NodeId node) {
    return group.members().stream()
        .anyMatch(each -> each.id().equals(node) && each.machine().isRebuilding());
  }

  private static boolean isLearner(Member member, Engine.Status status) {
    return status.configuration().isMember(member.id())
        && !status.configuration().isVoter(member.id());
  }

  private void sends(Member member, NodeId to, RaftMessage message) {
    switch (message) {
      case RaftMessage.PreVote(_, var granted) -> reachIf(!granted, Probe.PRE_VOTE_REFUSED);
      case RaftMessage.Vote(var term, var granted) -> {
        if (!granted) {
          refusesVote(member, to, term);
        }
      }
      case RaftMessage.AppendRejected(_, var previous, var hint) ->
          reachIf(hint.term() < previous.term(), Probe.HINT_SKIPS_TERM);
      case RaftMessage.NewerTerm _ -> reach(Probe.STALE_LEADER_NOTIFIED);
      case RaftMessage.InstallSnapshot _ -> reach(Probe.FOLLOWER_TOO_FAR_BEHIND);
      case RaftMessage.TimeoutNow _ -> reach(Probe.LEADERSHIP_TRANSFERRED);
      case RaftMessage.ReadIndexReply _ ->
          reachIf(sinceHeartbeatReply.contains(new Question(member.id(), to)), Probe.READ_BY_LEASE);
      case RaftMessage.RequestPreVote _,
          RaftMessage.RequestVote _,
          RaftMessage.AppendEntries _,
          RaftMessage.Committed _,
          RaftMessage.AppendAccepted _,
          RaftMessage.Heartbeat _,
          RaftMessage.HeartbeatReply _,
          RaftMessage.Quiesce _,
          RaftMessage.Wake _,
          RaftMessage.ReadIndex _ -> {}
    }
  }

  private void sends(MultiPaxosMessage message) {
    switch (message) {
      case MultiPaxosMessage.PreVoteResponse(_, var shared) ->
          reachIf(!shared, Probe.PAXOS_PRE_VOTE_REFUSED);
      case MultiPaxosMessage.Promise promise ->
          reachIf(!promise.accepted().isEmpty(), Probe.PROMISE_WITH_VALUES);
      case MultiPaxosMessage.Accept accept ->
          reachIf(accept.values().contains(NOTHING), Probe.GAP_FILLED);
      case MultiPaxosMessage.Rejection _ -> reach(Probe.BALLOT_REJECTED);
      case MultiPaxosMessage.Learned _ -> reach(Probe.LEARNED_BEFORE_LEADING);
      case MultiPaxosMessage.Truncated _ -> reach(Probe.FOLLOWER_TOO_FAR_BEHIND);
      case MultiPaxosMessage.TakeOver _ -> reach(Probe.LEADERSHIP_TRANSFERRED);
      case MultiPaxosMessage.HeartbeatReply reply ->
          reachIf(reply.missingTo() < Long.MAX_VALUE, Probe.ACCEPTED_OUT_OF_ORDER);
      case MultiPaxosMessage.PreVoteRequest _,
          MultiPaxosMessage.Prepare _,
          MultiPaxosMessage.Learn _,
          MultiPaxosMessage.Acceptance _,
          MultiPaxosMessage.Chosen _,
          MultiPaxosMessage.Heartbeat _,
          MultiPaxosMessage.Quiesce _,
          MultiPaxosMessage.Wake _,
          MultiPaxosMessage.ReadIndex _,
          MultiPaxosMessage.ReadIndexReply _ -> {}
    }
  }

  private void refusesVote(Member member, NodeId candidate, long term) {
    EntryId said = logsSaid.getOrDefault(new Question(member.id(), candidate), EntryId.NONE);
    EntryId own = member.submitted().last();
    boolean behind =
        said.term() != own.term() ? said.term() < own.term() : said.index() < own.index();
    boolean given =
        member.submitted().hardState().term() == term
            && member
                .submitted()
                .hardState()
                .vote()
                .filter(other -> !other.equals(candidate))
                .isPresent();
    reachIf(behind, Probe.VOTE_REFUSED_BY_LOG);
    reachIf(given, Probe.VOTE_REFUSED_AS_GIVEN);
  }

  @Override
  public void onReceive(Member member, NodeId from, PeerMessage message) {
    acknowledged.remove(member.id());
    if (message instanceof PeerMessage.Protocol(_, var said)) {
      switch (said) {
        case RaftMessage.AppendAccepted(_, var match) ->
            acknowledged.put(member.id(), new Acknowledgement(match, member.time()));
        case RaftMessage.RequestVote(_, var last, _) ->
            logsSaid.put(new Question(member.id(), from), last);
        case RaftMessage.ReadIndex _ -> sinceHeartbeatReply.add(new Question(member.id(), from));
        case RaftMessage.HeartbeatReply _ ->
            sinceHeartbeatReply.removeIf(question -> question.asked.equals(member.id()));
        case RaftMessage.ReadIndexReply _, MultiPaxosMessage.ReadIndexReply _ ->
            reach(Probe.READ_AT_FOLLOWER);
        default -> {}
      }
    }
  }

  @Override
  public void onFrameCorrupted(Machine machine) {
    reach(Probe.CORRUPT_FRAME_DROPPED);
  }

  @Override
  public void onPeerRejected(Machine machine, NodeId peer) {
    reach(Probe.WIPED_NODE_REFUSED);
  }

  // ---- roles

  @Override
  public void onRun(Member member, ReplicaStatus before, ReplicaStatus after) {
    boolean later = after.engine().epoch() > before.engine().epoch();
    boolean led = before.engine().leads();
    reachIf(led && later, Probe.LEADER_DEPOSED);
    reachIf(led && !later && !after.engine().leads(), Probe.LEADER_WITHOUT_QUORUM);
    reachIf(
        before.engine().role().equals("candidate") && after.engine().role().equals("pre-candidate"),
        Probe.ELECTION_WITHOUT_WINNER);
    reachIf(
        before.engine().configuration().isJoint() && !after.engine().configuration().isJoint(),
        Probe.JOINT_CONFIGURATION_LEFT);
    reachIf(
        after.engine().configurationIndex() < before.engine().configurationIndex(),
        Probe.MEMBERSHIP_ROLLED_BACK);
    reachIf(
        led && !after.engine().leads() && !after.engine().configuration().isVoter(member.id()),
        Probe.LEADER_LEAVES);
    long committed = before.engine().commitIndex() + 1;
    reachIf(
        after.engine().leads()
            && committed <= after.engine().commitIndex()
            && member.submitted().termAt(committed) > 0
            && member.submitted().termAt(committed) < after.engine().epoch(),
        Probe.EARLIER_TERM_COMMITTED);
    Acknowledgement last = acknowledged.get(member.id());
    reachIf(
        last != null
            && after.engine().leads()
            && committed <= last.index
            && last.index <= after.engine().commitIndex()
            && member.time() - last.at > PAUSE_NANOS,
        Probe.RESPONSE_WAITS_FOR_PAUSE);
    if (isLearner(member, before.engine())) {
      learnerRuns(member.id(), before.engine(), after.engine());
    }
  }

  private void learnerRuns(NodeId learner, Engine.Status before, Engine.Status after) {
    if (after.leader().isPresent()) {
      NodeId former = forgotten.remove(learner);
      reachIf(
          former != null && !former.equals(after.leader().get()), Probe.LEARNER_REPLACES_LEADER);
    } else if (after.epoch() == before.epoch()) {
      before.leader().ifPresent(silent -> forgotten.put(learner, silent));
    }
  }

  // ---- clients

  @Override
  public void onOutcome(Bytes command, Outcome<KvResult> outcome) {
    switch (outcome) {
      case Outcome.Done<KvResult> _ -> {}
      case Outcome.Unknown<KvResult>(var doubt) ->
          reach(doubt == Outcome.Doubt.SESSION_ENDED ? Probe.SESSION_ENDED : Probe.OUTCOME_UNKNOWN);
      case Outcome.Refused<KvResult>(var reason) -> {
        switch (reason) {
          case OVERLOADED -> reach(Probe.OVERLOADED);
          case NO_LEADER -> reach(Probe.NO_LEADER);
          case LEADER_CHANGED -> reach(Probe.COMMAND_LOST_WITH_LEADER);
          case LOG_FULL -> reach(Probe.LOG_FULL);
          case SESSION_ENDED -> reach(Probe.SESSION_ENDED);
          case STATE_NOT_REACHED, STOPPED -> {}
        }
      }
    }
  }
}

package io.quorate.simulator.probe;

import io.quorate.protocol.EngineName;
import java.util.Locale;
import java.util.Optional;

/// A rare event that a test campaign should reach.
public enum Probe {
  PRE_VOTE_REFUSED(
      "a node refuses a pre-vote because it hears its leader or has a longer log", EngineName.RAFT),
  VOTE_REFUSED_BY_LOG("a vote is refused because the candidate's log is behind", EngineName.RAFT),
  VOTE_REFUSED_AS_GIVEN(
      "a vote is refused because it was given to another candidate", EngineName.RAFT),
  ELECTION_WITHOUT_WINNER(
      "a candidate starts another election after a split vote", EngineName.RAFT),
  LEADER_WITHOUT_QUORUM("a leader without a quorum steps down"),
  RESPONSE_WAITS_FOR_PAUSE(
      "a leader commits by a response that arrived before it was paused", EngineName.RAFT),
  LEADER_DEPOSED("a leader learns of a later term"),
  STALE_LEADER_NOTIFIED("a stale leader is told the newer term", EngineName.RAFT),
  HINT_SKIPS_TERM("a conflict hint skips a whole term", EngineName.RAFT),
  SUFFIX_REPLACED("a follower replaces conflicting entries", EngineName.RAFT),
  LATE_COMPLETION("a write completes after its entries were replaced", EngineName.RAFT),
  EARLIER_TERM_COMMITTED(
      "a leader commits entries of an earlier term together with its own", EngineName.RAFT),
  PAXOS_PRE_VOTE_REFUSED("a node that hears its leader refuses a pre-vote", EngineName.MULTI_PAXOS),
  PROMISE_WITH_VALUES("a promise contains accepted values", EngineName.MULTI_PAXOS),
  LEARNED_BEFORE_LEADING("a node learns chosen values before it leads", EngineName.MULTI_PAXOS),
  GAP_FILLED("a leader fills a gap with a no-op", EngineName.MULTI_PAXOS),
  ACCEPTED_OUT_OF_ORDER("a slot is accepted before an earlier one", EngineName.MULTI_PAXOS),
  BALLOT_REJECTED("a proposer is rejected by a higher ballot", EngineName.MULTI_PAXOS),
  FOLLOWER_TOO_FAR_BEHIND("a follower needs entries that the leader has already dropped"),
  LOG_READ("a node reads evicted entries from its log"),
  LOG_READ_FAILED("a node cannot read evicted entries from its log"),
  SNAPSHOT_SENT("a node sends a snapshot block to a peer"),
  SNAPSHOT_SENT_BY_FOLLOWER("a follower sends a snapshot block to a peer", EngineName.RAFT),
  SNAPSHOT_UNAVAILABLE("a node does not have a requested snapshot"),
  SNAPSHOT_INSTALLED("a node installs a snapshot of a peer"),
  JOINT_CONFIGURATION_LEFT("a group leaves a joint configuration", EngineName.RAFT),
  MEMBERSHIP_ROLLED_BACK(
      "a configuration that was in use is replaced by a later leader", EngineName.RAFT),
  LEARNER_ASKS_FOR_LEADER("a learner tells its peers that it waits for a leader"),
  LEARNER_REPLACES_LEADER("a learner forgets a silent leader and follows another one"),
  LEADER_LEAVES("a removed leader steps down"),
  REPLICA_RELEASED("a node releases its replica of a group that has moved"),
  LEADERSHIP_TRANSFERRED("a leader transfers its leadership"),
  READ_BY_LEASE("a leader answers a read by lease", EngineName.RAFT),
  READ_AT_FOLLOWER("a follower receives a read index from its leader"),
  FORWARD_REFUSED("a node rejects forwarded commands"),
  COMMAND_LOST_WITH_LEADER("a client learns that its command was lost with its leader"),
  OUTCOME_UNKNOWN("a client receives an unknown outcome"),
  SESSION_ENDED("a client learns that its session has expired"),
  NO_LEADER("a request is rejected because there is no leader"),
  OVERLOADED("a request is rejected because of overload"),
  LOG_FULL("a request is rejected because the disk is full"),
  TAIL_CUT("a starting node truncates an incomplete batch"),
  LOG_DISCARDED("a starting node discards a log that does not reach its snapshot", EngineName.RAFT),
  ENTRIES_AFTER_DELETED_SEGMENTS(
      "a starting node skips entries that followed deleted segments", EngineName.RAFT),
  UNREPORTED_WRITE_SURVIVES(
      "a restarted node recovers a write that was not reported as durable", EngineName.RAFT),
  VOTE_REMEMBERED("a restarted node recovers its vote", EngineName.RAFT),
  DAMAGE_FOUND("a node detects damage on its disk"),
  DISK_REBUILT("a node has rebuilt its disk from its peers"),
  REBUILD_MEETS_DROPPED_GROUP(
      "a node that rebuilds its disk asks for a snapshot of a dropped group"),
  UNREADABLE_DISK("a node does not start because its disk fails"),
  WIPED_NODE_REFUSED("a peer rejects a node that has lost its disk"),
  CORRUPT_FRAME_DROPPED("a corrupted frame is detected"),
  KEYS_COPIED("a store writes its keys to a file"),
  COPIED_KEYS_READ("a starting node has keys in a file"),
  FILE_CLEANED("a store replaces a file that is mostly obsolete"),
  FILE_DIVIDED("a store ends a file early because the disk is full"),
  FILES_FETCHED("a node installs a snapshot with files of a peer");

  private final String description;
  private final Optional<EngineName> engine;

  Probe(String description) {
    this.description = description;
    this.engine = Optional.empty();
  }

  /// A probe that only one engine can reach.
  Probe(String description, EngineName engine) {
    this.description = description;
    this.engine = Optional.of(engine);
  }

  /// Whether this engine can reach it.
  public boolean concerns(EngineName name) {
    return engine.isEmpty() || engine.get() == name;
  }

  public String description() {
    return description;
  }

  /// Its name in reports, such as `tail-cut`.
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}

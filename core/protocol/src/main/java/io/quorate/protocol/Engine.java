package io.quorate.protocol;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.bytes.InvariantViolation;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apiguardian.api.API;

/// A consensus protocol that orders a log, as the runtime sees it.
///
/// Not thread-safe: one thread owns an engine.
public interface Engine {
  /// Handles a batch of inputs and returns the effects, in the order in which they must be carried
  /// out. Apart from [#evict], this is the only way to change an engine. A batch causes one write
  /// and few messages, however many inputs it has. The first step starts the first timer, and may
  /// have no inputs.
  ///
  /// @param now monotonic time in nanoseconds, of any origin
  /// @throws InvariantViolation if the protocol detects an error of its own; do not step it again
  List<Effect> step(long now, List<Input> inputs);

  Status status();

  /// Whether the engine has to be stepped as soon as a write is complete. Otherwise
  /// [Input.Persisted] may wait for the next step, as its first input.
  default boolean needsWriteCompletions() {
    return true;
  }

  /// The last entry that was announced as committed. This node may not hold it yet.
  default long announcedCommitIndex() {
    return status().commitIndex();
  }

  /// The peers whose failure must wake this engine if it is quiescent. A quiescent engine has no
  /// timers. So the runtime has to report when nothing is heard from one of these nodes
  /// ([Input.Unresponsive]), and when it is heard again ([Input.Connected]). Empty if the engine is
  /// not quiescent.
  default Set<NodeId> livenessDependencies() {
    return Collections.emptySet();
  }

  /// The silent members without which this node has become quiescent as the leader, in order.
  default List<NodeId> leftBehind() {
    return List.of();
  }

  /// Whether the members that satisfy `agrees` can commit an entry.
  default boolean isQuorum(Predicate<NodeId> agrees) {
    return status().configuration().isQuorum(agrees);
  }

  /// Whether the other voters may hold committed entries after gaps in their logs, and could fill
  /// these gaps under a leader of their own.
  default boolean canOthersFillGaps() {
    return false;
  }

  /// Whether this node leads, and a member that is alive needs a snapshot, or has one and lacks the
  /// entries after it. If the log dropped those, the member would need another snapshot.
  default boolean hasCatchingUpFollower() {
    return false;
  }

  /// The last round of heartbeats that a quorum has answered, if this node leads. For monitoring
  /// only.
  default Optional<Round> lastRound() {
    return Optional.empty();
  }

  /// @param number increases while a node leads
  /// @param sentAt in nanoseconds, as in [#step]
  /// @param answeredAt when the answer arrived that completed the quorum
  record Round(long number, long sentAt, long answeredAt) {}

  /// While this node tries to become the leader: the nodes whose votes or promises it has counted
  /// in the present phase, including its own.
  default List<NodeId> supporters() {
    return List.of();
  }

  /// The voters that could take over at once, in order, if this node leads and no transfer is under
  /// way. Each is alive, and holds what was committed at the last heartbeat.
  default List<NodeId> transferCandidates() {
    return List.of();
  }

  /// Describes a snapshot of the state after the entry at `index`, which was reported as committed
  /// and is durable here. Empty if this node has just joined and does not know the members at that
  /// entry: a snapshot has to contain them.
  Optional<SnapshotHead> snapshotHead(long index);

  /// The reason for which this node would refuse the change now, if any. Does not change the
  /// engine.
  Optional<Event.ChangeRefused.Reason> objectionTo(Input.ChangeMembers change);

  /// What this node has to keep if it gives up its log now. Empty if the group may need the log: it
  /// shows that the node is a member at `settledIndex` or later, or the only voter. Does not change
  /// the engine.
  ///
  /// @param settledIndex an entry that some member has applied, and at which this node is no member
  default Optional<ForgottenLog> forget(long settledIndex) {
    return Optional.empty();
  }

  /// Frees the memory of the entries up to `index`, as far as they are durable and reported as
  /// committed. They stay in the log: if a member lacks them, the engine asks for them with
  /// [Event.EntriesNeeded].
  default void evict(long index) {}

  /// The entry before the first one in memory; never before [Status#baseIndex].
  default long evictedIndex() {
    return status().baseIndex();
  }

  /// The epoch of an entry from the base to [#evictedIndex], as a [SnapshotHead] would name it.
  default long epochAt(long index) {
    return snapshotHead(index).map(SnapshotHead::epoch).orElse(0L);
  }

  /// Up to here a member is known to hold the log; [Long#MAX_VALUE] if this node does not replicate
  /// to it.
  default long matchIndex(NodeId member) {
    return Long.MAX_VALUE;
  }

  /// The lowest [#matchIndex] of the members that are alive.
  default long lowestMatchIndex() {
    return Long.MAX_VALUE;
  }

  /// The highest epoch that this node has entered or promised.
  default Epoch epoch() {
    return new Epoch(status().epoch());
  }

  /// A term, or a ballot.
  ///
  /// @param number as in [Status#epoch]
  /// @param owner the only node that may lead in a ballot; node 0 for a term
  record Epoch(long number, NodeId owner) implements Comparable<Epoch> {
    private static final Comparator<Epoch> ORDER =
        Comparator.comparingLong(Epoch::number).thenComparing(Epoch::owner);

    public Epoch(long number) {
      this(number, new NodeId(0));
    }

    @Override
    public int compareTo(Epoch other) {
      return ORDER.compare(this, other);
    }
  }

  /// What has to be written again before earlier writes may be deleted, except for the log's
  /// entries.
  Write checkpoint();

  /// All entries after [#evictedIndex], as they were written.
  Write retainedLog();

  /// @param role the node's role in its protocol, such as `leader`
  /// @param epoch Raft's term, or the round of the promised ballot
  /// @param baseIndex the entry before the first one in the log
  /// @param lastIndex the last entry of the log, durable or not
  /// @param commitIndex the last entry known to be decided
  /// @param configuration the members in force, committed or not
  /// @param configurationIndex the entry that says so, or the snapshot's last; committed if it is
  ///   not above `commitIndex`
  @API(status = STABLE)
  record Status(
      NodeId self,
      String role,
      long epoch,
      Optional<NodeId> leader,
      long baseIndex,
      long lastIndex,
      long commitIndex,
      Configuration configuration,
      long configurationIndex) {
    public boolean leads() {
      return leader.isPresent() && leader.get().equals(self);
    }

    /// Whether this node is a member without a vote.
    public boolean isLearner() {
      return configuration.isMember(self) && !configuration.isVoter(self);
    }
  }
}

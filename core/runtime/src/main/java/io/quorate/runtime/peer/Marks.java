package io.quorate.runtime.peer;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.Ancestry;
import io.quorate.runtime.codec.Mark;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.log.NodeLog;
import io.quorate.runtime.log.Writes;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.recovery.RecoveredState;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// How far the logs of this node and of its peers have come, so that a member notices when it gets
/// back an older copy of its disk (`Introductions`).
///
/// Each batch of the log has a new [Mark] of this node, and the marks of the peers. Each frame has
/// the marks that are new to its receiver. So marks need no syncs or frames of their own, except
/// once after a start, and an idle cluster stays idle.
///
/// Owned by the node's thread.
public final class Marks {

  private final NodeContext context;
  private final Writes writes;
  private final RecordCodec codec;
  private final PeerVersions versions;
  private final KnownPeers knownPeers;
  private final LeaderPlacement placement;

  /// The last mark of each node; of this node, the last durable one.
  private final Map<NodeId, Mark> knownMarks;

  /// The part of `knownMarks` that belongs to `members`. Nearly every frame and batch needs it.
  private final Map<NodeId, Mark> knownOfMembers = new LinkedHashMap<>();

  private Set<NodeId> members = Set.of();

  /// The runs of all members that the log has named, or that have begun since.
  private final SortedSet<Long> runs;

  /// How often `knownMarks` has changed, and how often it had when each peer was told.
  private long changes;

  private final Map<NodeId, Long> changesSent = new HashMap<>();

  /// The last mark that was given to the log; null before [#begin].
  private @Nullable Mark writtenMark;

  Marks(
      NodeContext context,
      RecoveredState recovery,
      NodeLog log,
      PeerVersions versions,
      KnownPeers knownPeers,
      LeaderPlacement placement) {
    this.context = context;
    this.writes = log.writes();
    this.codec = log.codec();
    this.versions = versions;
    this.knownPeers = knownPeers;
    this.placement = placement;
    this.knownMarks = new TreeMap<>(recovery.marks());
    this.runs = new TreeSet<>(recovery.runs());
  }

  /// Begins the marks of this run with the next batch.
  public void begin() {
    writtenMark = new Mark(of(context.self()).map(Mark::start).orElse(0L) + 1, context.origin(), 0);
  }

  public Optional<Mark> of(NodeId member) {
    return Optional.ofNullable(knownMarks.get(member));
  }

  public SortedSet<Long> runs() {
    return Collections.unmodifiableSortedSet(runs);
  }

  /// Grows whenever this node learns of a run.
  public int runCount() {
    return runs.size();
  }

  /// The last mark of each node.
  public Map<NodeId, Mark> all() {
    return Collections.unmodifiableMap(knownMarks);
  }

  /// The mark of this run, which may not be durable yet.
  public Optional<Mark> current() {
    return Optional.ofNullable(writtenMark);
  }

  /// A batch is about to be written.
  public void addToBatch() {
    if (writtenMark != null) {
      Mark own = writtenMark.next();
      writtenMark = own;
      writes.add(codec.encodeMarks(context.self(), own, ofMembers()));
      writes.whenDurable(() -> ownIsDurable(own));
    }
  }

  private void ownIsDurable(Mark own) {
    update(context.self(), own);
    if (own.batches() == 1) {
      runs.add(own.run());
    }
  }

  /// As [#takeNews], but also if the peer was sent the same marks before.
  Optional<PeerMessage> takeAll(NodeId peer) {
    changesSent.remove(peer);
    return peer.equals(context.self()) ? Optional.empty() : takeNews(peer);
  }

  /// Takes the marks if they are new to a peer. The message has to be encoded at once.
  Optional<PeerMessage> takeNews(NodeId peer) {
    if (writtenMark == null || versions.of(peer) < PeerMessage.Version.MARKS) {
      return Optional.empty();
    }
    Long before = changesSent.put(peer, changes);
    return before != null && before == changes
        ? Optional.empty()
        : Optional.of(new PeerMessage.Marks(ofMembers()));
  }

  /// Another run of a member replaces the known one only if the member itself names it. It has then
  /// compared its disk with the known mark, in the handshake. Otherwise a node that knows less
  /// could pass on the mark of an older copy, and erase the evidence.
  public void received(NodeId from, Map<NodeId, Mark> marks) {
    marks.forEach((member, mark) -> {
      Mark last = knownMarks.get(member);
      if (writtenMark == null
          || member.equals(context.self())
          || !knownPeers.members().contains(member)) {
        return;
      }
      if (last != null && mark.isOfRun(last)) {
        if (!last.includes(mark)) {
          update(member, mark);
        }
      } else if (last == null || (member.equals(from) && mark.start() > last.start())) {
        runBegun(member, mark);
      }
    });
  }

  /// A peer has named runs of a member that continue those which this node knows.
  public void learn(NodeId member, Ancestry.Runs named) {
    named.ended().forEach(run -> runs.add(run.run()));
    if (of(member).filter(known -> known.start() >= named.last().start()).isEmpty()) {
      runBegun(member, named.last());
    }
  }

  private void runBegun(NodeId member, Mark mark) {
    update(member, mark);
    writes.add(codec.encodeMarks(Map.of(member, mark)));
    runs.add(mark.run());
    placement.started(member, context.now());
  }

  private void update(NodeId member, Mark mark) {
    knownMarks.put(member, mark);
    if (members.contains(member)) {
      knownOfMembers.put(member, mark);
    }
    changes++;
  }

  private Map<NodeId, Mark> ofMembers() {
    if (!knownPeers.members().equals(members)) {
      members = knownPeers.members();
      knownOfMembers.putAll(knownMarks);
      knownOfMembers.keySet().retainAll(members);
    }
    return knownOfMembers;
  }
}

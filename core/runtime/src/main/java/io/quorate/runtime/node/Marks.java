package io.quorate.runtime.node;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.Mark;
import io.quorate.runtime.codec.PeerMessage;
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
/// back an older copy of its disk ([Introductions]).
///
/// Each batch of the log has a new [Mark] of this node, and the marks of the peers. Each frame has
/// the marks that are new to its receiver. So marks need no syncs or frames of their own, except
/// once after a start, and an idle cluster stays idle.
///
/// Owned by the node's thread.
public final class Marks {
  private final Node node;

  /// Of this node the last durable one.
  private final Map<NodeId, Mark> known;

  /// The part of `known` that belongs to `members`. Nearly every frame and batch needs it.
  private final Map<NodeId, Mark> knownOfMembers = new LinkedHashMap<>();

  private Set<NodeId> members = Set.of();

  /// The runs of peers that the log has named, or that have begun since.
  private final SortedSet<Long> runs;

  /// How often `known` has changed, and how often it had when each peer was told.
  private long changes;

  private final Map<NodeId, Long> told = new HashMap<>();

  /// The last mark that was given to the log; null before [#begin].
  private @Nullable Mark written;

  Marks(Node node) {
    this.node = node;
    this.known = new TreeMap<>(node.recovery.marks());
    this.runs = new TreeSet<>(node.recovery.runs());
  }

  /// Begins the marks of this run with the next batch.
  void begin() {
    written = new Mark(of(node.self).map(Mark::start).orElse(0L) + 1, node.origin, 0);
    node.writes.whenDurable(() -> node.peers.members().forEach(this::announce));
  }

  Optional<Mark> of(NodeId member) {
    return Optional.ofNullable(known.get(member));
  }

  SortedSet<Long> runs() {
    return Collections.unmodifiableSortedSet(runs);
  }

  /// The mark of this run, which may not be durable yet.
  Optional<Mark> current() {
    return Optional.ofNullable(written);
  }

  /// A batch is about to be written.
  void addToBatch() {
    if (written != null) {
      Mark own = written.next();
      written = own;
      node.writes.add(node.codec.encodeMarks(node.self, own, ofMembers()));
      node.writes.whenDurable(() -> update(node.self, own));
    }
  }

  /// Followers send each other nothing else.
  void announce(NodeId peer) {
    told.remove(peer);
    if (!peer.equals(node.self)) {
      news(peer).ifPresent(message -> node.outbox.send(peer, message));
    }
  }

  /// What to send a peer along with other messages. The message has to be encoded at once.
  Optional<PeerMessage> news(NodeId peer) {
    if (written == null || node.versions.of(peer) < PeerMessage.Version.MARKS) {
      return Optional.empty();
    }
    Long before = told.put(peer, changes);
    return before != null && before == changes
        ? Optional.empty()
        : Optional.of(new PeerMessage.Marks(ofMembers()));
  }

  /// Another run of a member replaces the known one only if the member itself names it. It has then
  /// compared its disk with the known mark, in the handshake. Otherwise a node that knows less
  /// could pass on the mark of an older copy, and erase the evidence.
  void received(NodeId from, Map<NodeId, Mark> marks) {
    marks.forEach((member, mark) -> {
      Mark last = known.get(member);
      if (written == null || member.equals(node.self) || !node.peers.members().contains(member)) {
        return;
      }
      if (last != null && mark.isOfRun(last)) {
        if (!last.includes(mark)) {
          update(member, mark);
        }
      } else if (last == null || (member.equals(from) && mark.start() > last.start())) {
        update(member, mark);
        node.writes.add(node.codec.encodeMarks(Map.of(member, mark)));
        runs.add(mark.run());
        node.placement.started(member, node.now());
      }
    });
  }

  private void update(NodeId member, Mark mark) {
    known.put(member, mark);
    if (members.contains(member)) {
      knownOfMembers.put(member, mark);
    }
    changes++;
  }

  private Map<NodeId, Mark> ofMembers() {
    if (!node.peers.members().equals(members)) {
      members = node.peers.members();
      knownOfMembers.putAll(known);
      knownOfMembers.keySet().retainAll(members);
    }
    return knownOfMembers;
  }
}

package io.quorate.protocol.zab;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.Effect;
import io.quorate.protocol.Event;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.zab.ZabMessage.Ack;
import io.quorate.protocol.zab.ZabMessage.AckEpoch;
import io.quorate.protocol.zab.ZabMessage.Commit;
import io.quorate.protocol.zab.ZabMessage.CurrentEpoch;
import io.quorate.protocol.zab.ZabMessage.FromFollower;
import io.quorate.protocol.zab.ZabMessage.FromLeader;
import io.quorate.protocol.zab.ZabMessage.Heartbeat;
import io.quorate.protocol.zab.ZabMessage.NewEpoch;
import io.quorate.protocol.zab.ZabMessage.NewLeader;
import io.quorate.protocol.zab.ZabMessage.Nomination;
import io.quorate.protocol.zab.ZabMessage.Propose;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The leader's part in one iteration of the three phases, with the numbers of the paper's steps. A
/// leader that loses its quorum, or learns of a later epoch, gives up the iteration.
final class Leader {
  private enum Phase {
    DISCOVERY,
    SYNCHRONISATION,
    BROADCAST
  }

  private final NodeId self;
  private final Configuration members;
  private final Follower ownFollower;
  private Phase phase = Phase.DISCOVERY;

  Leader(NodeId self, Configuration members, Follower ownFollower) {
    this.self = self;
    this.members = members;
    this.ownFollower = ownFollower;
  }

  List<Effect> receive(NodeId follower, FromFollower message) {
    return switch (message) {
      case CurrentEpoch(var promised) -> join(follower, promised);
      case AckEpoch promise when promise.epoch() == epoch -> promised(follower, promise);
      case Ack ack when ack.epoch() == epoch -> accepted(follower, ack.last());
      case AckEpoch _, Ack _ -> List.of(); // from an earlier iteration
    };
  }

  // ---- phase 1, discovery

  /// The last epochs that followers have promised.
  private final Map<NodeId, Long> currentEpochs = new TreeMap<>();

  /// The epoch of this iteration; 0 until a quorum has said what it has promised.
  private long epoch;

  private final Map<NodeId, AckEpoch> promises = new TreeMap<>();

  /// Whether a follower with this promise can take part.
  boolean isLate(CurrentEpoch message) {
    return epoch > 0 && message.epoch() > epoch;
  }

  private List<Effect> join(NodeId follower, long promised) {
    if (epoch == 0) {
      currentEpochs.put(follower, promised);
      return members.isQuorum(currentEpochs::containsKey) ? proposeEpoch() : List.of();
    }
    if (promised < epoch) {
      return send(follower, new NewEpoch(epoch));
    }
    return phase == Phase.DISCOVERY ? List.of() : synchronise(follower);
  }

  /// Step l.1.1. Proposes an epoch that is later than all promised ones. The leader itself promises
  /// it before anybody else hears of it, and so does not propose it again after a crash.
  private List<Effect> proposeEpoch() {
    epoch = 1 + Math.max(ownFollower.promised(), Collections.max(currentEpochs.values()));
    List<Effect> proposals = new ArrayList<>();
    for (NodeId follower : currentEpochs.keySet()) {
      if (!follower.equals(self)) {
        proposals.addAll(send(follower, new NewEpoch(epoch)));
      }
    }
    return ownFollower.promise(self, epoch, proposals);
  }

  /// Step l.1.2. With the promises of a quorum, the latest of their histories becomes that of the
  /// epoch. It contains all committed transactions.
  private List<Effect> promised(NodeId follower, AckEpoch promise) {
    if (phase != Phase.DISCOVERY) {
      return synchronise(follower);
    }
    promises.put(follower, promise);
    if (!members.isQuorum(promises::containsKey)) {
      return List.of();
    }
    phase = Phase.SYNCHRONISATION;
    history.addAll(Collections.max(promises.values(), AckEpoch.ORDER).history());
    followers.add(self);
    followers.addAll(promises.keySet());
    return send(followers, new NewLeader(epoch, history));
  }

  // ---- phase 2, synchronisation

  /// The initial history of the epoch, and what was proposed since.
  private final List<Transaction> history = new ArrayList<>();

  /// Those that were sent the history. They get all later proposals.
  private final Set<NodeId> followers = new TreeSet<>();

  /// The last transaction that each follower has accepted in this epoch.
  private final Map<NodeId, Zxid> accepted = new TreeMap<>();

  /// Steps l.2.1 and l.3.3.
  private List<Effect> synchronise(NodeId follower) {
    followers.add(follower);
    accepted.remove(follower); // it begins again
    return send(follower, new NewLeader(epoch, history));
  }

  private List<Effect> accepted(NodeId follower, Zxid last) {
    boolean joins = !accepted.containsKey(follower);
    accepted.merge(follower, last, (one, other) -> one.isAfter(other) ? one : other);
    if (phase == Phase.SYNCHRONISATION) {
      return members.isQuorum(accepted::containsKey) ? becomePrimary() : List.of();
    }
    if (acceptedByQuorum().isAfter(committed)) {
      return commit();
    }
    return joins ? send(follower, new Commit(epoch, committed)) : List.of();
  }

  /// Step l.2.2. A quorum has accepted the initial history, so that is committed. The primary
  /// delivers it before it broadcasts anything.
  private List<Effect> becomePrimary() {
    phase = Phase.BROADCAST;
    List<Effect> effects = new ArrayList<>(commit());
    effects.add(new Effect.Emit(new Event.Leadership(epoch, Optional.of(self))));
    return effects;
  }

  // ---- phase 3, broadcast

  private Zxid committed = Zxid.NONE;

  /// Step l.3.1.
  List<Effect> propose(List<Content> values) {
    if (phase != Phase.BROADCAST) {
      return List.of(new Effect.Emit(new Event.Refused(values)));
    }
    List<Effect> effects = new ArrayList<>();
    for (Content value : values) {
      Transaction next = new Transaction(Transaction.last(history).next(epoch), value);
      history.add(next);
      effects.addAll(send(followers, new Propose(next)));
    }
    return Collections.unmodifiableList(effects);
  }

  /// Step l.3.2.
  private List<Effect> commit() {
    committed = acceptedByQuorum();
    Set<NodeId> joined = new TreeSet<>(accepted.keySet());
    joined.add(self);
    return send(joined, new Commit(epoch, committed));
  }

  private Zxid acceptedByQuorum() {
    return accepted.values().stream()
        .filter(zxid -> members.isQuorum(each -> hasAccepted(each, zxid)))
        .max(Zxid::compareTo)
        .orElse(Zxid.NONE);
  }

  private boolean hasAccepted(NodeId follower, Zxid zxid) {
    return accepted.containsKey(follower) && !zxid.isAfter(accepted.get(follower));
  }

  // ---- always

  /// Tells everybody that this process leads, or wants to.
  List<Effect> heartbeat() {
    return send(
        members.voters(),
        phase == Phase.DISCOVERY
            ? new Nomination()
            : new Heartbeat(epoch, Transaction.last(history), committed));
  }

  private List<Effect> send(Collection<NodeId> receivers, FromLeader message) {
    return receivers.stream().flatMap(each -> send(each, message).stream()).toList();
  }

  /// The leader's own follower needs no message.
  private List<Effect> send(NodeId receiver, FromLeader message) {
    return receiver.equals(self)
        ? ownFollower.receive(self, message)
        : List.of(new Effect.Send(receiver, message));
  }

  boolean isPrimary() {
    return phase == Phase.BROADCAST;
  }

  /// The phase until it is the primary.
  List<NodeId> supporters() {
    return switch (phase) {
      case DISCOVERY -> List.copyOf(epoch == 0 ? currentEpochs.keySet() : promises.keySet());
      case SYNCHRONISATION -> List.copyOf(accepted.keySet());
      case BROADCAST -> List.of();
    };
  }

  String role() {
    return switch (phase) {
      case DISCOVERY -> "discovery";
      case SYNCHRONISATION -> "synchronisation";
      case BROADCAST -> "leader";
    };
  }
}

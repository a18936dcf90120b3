package io.quorate.protocol.zab;

import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.Content;
import io.quorate.protocol.Effect;
import io.quorate.protocol.Event;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.zab.ZabMessage.Ack;
import io.quorate.protocol.zab.ZabMessage.AckEpoch;
import io.quorate.protocol.zab.ZabMessage.Commit;
import io.quorate.protocol.zab.ZabMessage.CurrentEpoch;
import io.quorate.protocol.zab.ZabMessage.FromLeader;
import io.quorate.protocol.zab.ZabMessage.Heartbeat;
import io.quorate.protocol.zab.ZabMessage.NewEpoch;
import io.quorate.protocol.zab.ZabMessage.NewLeader;
import io.quorate.protocol.zab.ZabMessage.Nomination;
import io.quorate.protocol.zab.ZabMessage.Propose;
import java.util.ArrayList;
import java.util.List;

/// The follower's part in each phase, with the numbers of the paper's steps. The leader is a
/// follower of its own, too.
///
/// An answer leaves when what it says is durable.
final class Follower {
  private long promised;
  private long accepted;
  private final List<Transaction> history;

  /// How many transactions of the history were delivered since the process started.
  private int delivered;

  /// The number of the last write, and of the last one that is durable.
  private long writes;

  private long durable;

  /// @param state what its disk holds
  Follower(ZabState state) {
    this.promised = state.promised();
    this.accepted = state.accepted();
    this.history = new ArrayList<>(state.history());
  }

  List<Effect> receive(NodeId leader, FromLeader message) {
    return switch (message) {
      case Nomination _ -> join(leader);
      case NewEpoch(var epoch) -> promise(leader, epoch);
      case NewLeader newLeader -> accept(leader, newLeader);
      case Propose(var transaction) -> append(leader, transaction);
      case Commit(var epoch, var last) -> follows(epoch) ? deliver(last) : List.of();
      case Heartbeat heartbeat -> answer(leader, heartbeat);
    };
  }

  // ---- phase 1, discovery

  /// Step f.1.1.
  private List<Effect> join(NodeId leader) {
    return List.of(new Effect.Send(leader, new CurrentEpoch(promised)));
  }

  /// Step f.1.2. Promises an epoch unless it has promised that or a later one before. So only one
  /// leader can have the promises of a quorum for an epoch.
  private List<Effect> promise(NodeId leader, long epoch) {
    return epoch > promised ? promise(leader, epoch, List.of()) : List.of();
  }

  /// @param further effects that depend on the promise
  List<Effect> promise(NodeId leader, long epoch, List<Effect> further) {
    promised = epoch;
    List<Effect> then = new ArrayList<>(further);
    then.add(new Effect.Send(leader, new AckEpoch(epoch, accepted, history)));
    return List.of(persist(new ZabWrite.Promised(epoch), then));
  }

  // ---- phase 2, synchronisation

  /// Step f.2.1. Takes over the leader's history. A late copy of the message must not remove what
  /// was accepted after the first one.
  private List<Effect> accept(NodeId leader, NewLeader message) {
    Zxid last = Transaction.last(message.history());
    if (message.epoch() != promised || (follows(message.epoch()) && last().isAfter(last))) {
      return List.of();
    }
    InvariantViolation.unless(
        message.history().size() >= delivered
            && message.history().subList(0, delivered).equals(history.subList(0, delivered)),
        "%s of %s has not what was delivered: %s",
        message,
        leader,
        history);
    accepted = message.epoch();
    history.clear();
    history.addAll(message.history());
    return List.of(
        persist(
            new ZabWrite.Accepted(accepted, history),
            List.of(new Effect.Send(leader, new Ack(accepted, last)))));
  }

  /// Whether it takes part in the broadcast of this epoch.
  private boolean follows(long epoch) {
    return epoch == accepted && epoch == promised;
  }

  // ---- phase 3, broadcast

  /// Step f.3.2. Appends the next transaction. After a gap it waits until a heartbeat shows what is
  /// missing.
  private List<Effect> append(NodeId leader, Transaction transaction) {
    Zxid zxid = transaction.zxid();
    if (!follows(zxid.epoch()) || !zxid.equals(last().next(zxid.epoch()))) {
      return List.of();
    }
    history.add(transaction);
    return List.of(
        persist(
            new ZabWrite.Appended(transaction),
            List.of(new Effect.Send(leader, new Ack(zxid.epoch(), zxid)))));
  }

  /// Steps f.2.2 and f.3.3. Delivers in the order of the history.
  private List<Effect> deliver(Zxid committed) {
    List<Content> values = new ArrayList<>();
    int first = delivered + 1;
    while (delivered < history.size() && !history.get(delivered).zxid().isAfter(committed)) {
      values.add(history.get(delivered++).value());
    }
    return values.isEmpty()
        ? List.of()
        : List.of(new Effect.Emit(new Event.Committed(first, values)));
  }

  /// If it lacks something, because it was down or messages were lost, it begins with phase 1
  /// again.
  private List<Effect> answer(NodeId leader, Heartbeat heartbeat) {
    if (!follows(heartbeat.epoch()) || heartbeat.last().isAfter(last())) {
      return join(leader);
    }
    List<Effect> effects = new ArrayList<>(deliver(heartbeat.committed()));
    if (durable == writes) {
      effects.add(new Effect.Send(leader, new Ack(accepted, last())));
    }
    return effects;
  }

  // ---- state

  private Effect persist(ZabWrite write, List<Effect> then) {
    return new Effect.Persist(write, ++writes, then);
  }

  void persisted(long number) {
    durable = number;
  }

  long promised() {
    return promised;
  }

  long accepted() {
    return accepted;
  }

  List<Transaction> history() {
    return history;
  }

  int delivered() {
    return delivered;
  }

  private Zxid last() {
    return Transaction.last(history);
  }
}

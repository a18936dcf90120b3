package io.quorate.transaction;

import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResult;
import io.quorate.kv.TransactionPart;
import io.quorate.kv.state.KvStore;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import io.quorate.store.KvGroup;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;

/// A keyspace that takes part in transactions. Answers come on the node's thread.
public class Participant {
  private final String name;
  private final NodeId id;
  private final KvGroup keys;
  private final LongPredicate room;
  private final ReadReservations reservations;

  /// @param id identifies the keyspace in decisions. No other keyspace ever has this id
  /// @param room whether the keyspace may grow by so many bytes; called by any thread
  /// @param reservations the only ones of this keyspace on the node
  public Participant(
      String name, NodeId id, KvGroup keys, LongPredicate room, ReadReservations reservations) {
    this.name = name;
    this.id = id;
    this.keys = keys;
    this.room = room;
    this.reservations = reservations;
  }

  /// The keyspace's name.
  public final String name() {
    return name;
  }

  /// Identifies the keyspace in decisions.
  public final NodeId id() {
    return id;
  }

  /// The keyspace, for queries.
  final KvGroup keys() {
    return keys;
  }

  final ReadReservations reservations() {
    return reservations;
  }

  /// Whether this node believes to lead the keyspace's group.
  final boolean leadsHere() {
    return keys.group().status().engine().leads();
  }

  /// Whether a transaction is prepared there, according to this node's replica.
  final boolean hasPrepared() {
    return keys.replica().hasPrepared();
  }

  /// Whether the keyspace may grow by so many bytes, according to this node's replica.
  final boolean hasRoomFor(long growth) {
    return room.test(growth);
  }

  /// See [io.quorate.runtime.Group#commandBytesMax].
  final int commandBytesMax() {
    return keys.group().commandBytesMax();
  }

  /// See [KvGroup#submit(Command, Consumer)].
  public void submit(Command command, Consumer<Outcome<KvResult>> reply) {
    keys.submit(command, reply);
  }

  /// See [KvGroup#submitIdempotent(Command, Consumer)].
  public void submitIdempotent(Command command, Consumer<Outcome<KvResult>> reply) {
    keys.submitIdempotent(command, reply);
  }

  /// Whether a state of the keyspace has this history and has reached this revision.
  ///
  /// @param history see [io.quorate.runtime.session.Sessions#history]; 0 for any
  final void hasReached(
      Consistency consistency, long history, long revision, Consumer<Outcome<Boolean>> reply) {
    keys.query(
        consistency,
        store ->
            (history == 0 || history == keys.sessions().history()) && store.revision() >= revision,
        reply);
  }

  /// A linearizable query that waits until no prepared transaction is about to change what
  /// `request` reads ([ReadReservations]).
  public <A> void read(
      KvOperation request, Function<KvStore, A> question, Consumer<Outcome<A>> reply) {
    reservations.read(
        Consistency.LINEARIZABLE,
        _ -> true,
        request,
        () -> false,
        (store, _) -> question.apply(store),
        reply);
  }

  /// Reserves the keys of a request ([ReadReservations]). On the node's thread.
  ///
  /// @return ends the reservation
  final Runnable reserve(KvOperation accesses) {
    return reservations.reserve(accesses);
  }

  /// Runs an action when the reservations have ended that conflict now with `part`, or at once if
  /// there are none. On the node's thread.
  void afterConflictingReads(TransactionPart part, Runnable action) {
    reservations.afterConflicting(part, action);
  }
}

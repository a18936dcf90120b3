package io.quorate.transaction;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvError;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.RangeResult;
import io.quorate.kv.ReadSetEntry;
import io.quorate.kv.TransactionPart;
import io.quorate.kv.state.KvStore;
import io.quorate.optimistic.Store;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import io.quorate.store.KvGroup;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;

/// A keyspace, reached through this node's own replica.
public class LocalParticipant extends Participant {
  private final KvGroup keys;
  private final LongPredicate room;
  private final ReadReservations reservations;

  /// @param room whether the keyspace may grow by so many bytes; called by any thread
  /// @param reservations the only ones of this keyspace on the node
  public LocalParticipant(
      String name, NodeId id, KvGroup keys, LongPredicate room, ReadReservations reservations) {
    super(name, id);
    this.keys = keys;
    this.room = room;
    this.reservations = reservations;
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

  @Override
  final boolean hasRoomFor(long growth) {
    return room.test(growth);
  }

  @Override
  final int commandBytesMax() {
    return keys.group().commandBytesMax();
  }

  @Override
  public void submit(Command command, Consumer<Outcome<KvResult>> reply) {
    keys.submit(command, reply);
  }

  @Override
  public void submitIdempotent(Command command, Consumer<Outcome<KvResult>> reply) {
    keys.submitIdempotent(command, reply);
  }

  @Override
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

  @Override
  final Runnable reserve(KvOperation accesses) {
    return reservations.reserve(accesses);
  }

  @Override
  void afterConflictingReads(TransactionPart part, Runnable action) {
    reservations.afterConflicting(part, action);
  }

  @Override
  final void validate(TransactionPart part, Consumer<Outcome<Optional<KvResult>>> reply) {
    keys.query(Consistency.LINEARIZABLE, store -> store.refusalOf(part), reply);
  }

  @Override
  final void listPrepared(Consumer<Outcome<List<Command.Prepare>>> reply) {
    keys.query(Consistency.LINEARIZABLE, KvStore::prepared, reply);
  }

  @Override
  final void readRanges(
      List<KvOperation.Range> ranges, Consumer<Outcome<List<RangeResult>>> reply) {
    read(
        ranges.size() == 1
            ? ranges.getFirst()
            : new Command.Txn(List.of(), List.<KvOperation>copyOf(ranges), List.of()),
        store -> ranges.stream().map(store::range).toList(),
        reply);
  }

  @Override
  final void readAgain(
      TransactionPart part,
      boolean onlyIfChanged,
      BooleanSupplier isAbandoned,
      Consumer<Outcome<List<KvResponse.Range>>> reply) {
    KvOperation accesses = part.accesses();
    TransactionPart reads = new TransactionPart(part.readSet(), List.of());
    keys.queryWhen(
        Consistency.LINEARIZABLE,
        store -> isAbandoned.getAsBoolean() || store.lockHolders(accesses).isEmpty(),
        (store, _) ->
            onlyIfChanged && store.refusalOf(reads).isEmpty()
                ? List.of()
                : part.readSet().stream().map(entry -> presentRange(entry, store)).toList(),
        reply);
  }

  private static KvResponse.Range presentRange(ReadSetEntry entry, KvStore store) {
    return switch (store.range(
        new KvOperation.Range(entry.key(), entry.rangeEnd(), Store.RANGE_KEYS_MAX, 0))) {
      case KvResponse.Range response -> response;
      case KvError error ->
          throw new IllegalStateException("a read of the latest revision failed: " + error);
    };
  }

  /// The history comes first: one command protects all clients that name it.
  @Override
  public final void replaceHistory(long history, Consumer<Outcome<?>> reply) {
    keys.group()
        .query(
            Consistency.LINEARIZABLE,
            sessions -> sessions.commandsAfterLoss(history),
            outcome -> {
              if (outcome instanceof Outcome.Done(var commands, _)) {
                submitInTurn(outcome, commands.reversed().iterator(), reply);
              } else {
                reply.accept(outcome);
              }
            });
  }

  private void submitInTurn(Outcome<?> last, Iterator<Bytes> commands, Consumer<Outcome<?>> reply) {
    if (last instanceof Outcome.Done && commands.hasNext()) {
      keys.group().submit(commands.next(), outcome -> submitInTurn(outcome, commands, reply));
    } else {
      reply.accept(last);
    }
  }
}

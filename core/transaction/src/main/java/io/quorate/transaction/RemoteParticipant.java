package io.quorate.transaction;

import static io.quorate.transaction.ParticipantFormat.encodeOperations;
import static io.quorate.transaction.ParticipantFormat.encodePart;
import static io.quorate.transaction.ParticipantFormat.request;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import io.quorate.kv.Command;
import io.quorate.kv.KvError;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.RangeResult;
import io.quorate.kv.TransactionPart;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.format.KvResultCodec;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import io.quorate.transaction.ParticipantFormat.Kind;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/// A keyspace, reached through the [ParticipantServer] of a node with a replica. Two requests may
/// go to different replicas, so an abort can overtake its prepare. [TransactionRecovery] then ends
/// the transaction, like any whose prepare is late.
public final class RemoteParticipant extends Participant {
  /// Carries requests to the replicas of one keyspace.
  public interface Transport {
    /// @param isRepeatable whether the request may be executed more than once
    /// @param reply called once, on the node's thread; refused only if a request that is not
    ///   repeatable was not executed
    void call(Bytes request, boolean isRepeatable, Consumer<Outcome<Bytes>> reply);
  }

  private final Transport transport;
  private final int commandBytesMax;
  private final Scheduler scheduler;

  public RemoteParticipant(
      String name, NodeId id, Transport transport, int commandBytesMax, Scheduler scheduler) {
    super(name, id);
    this.transport = transport;
    this.commandBytesMax = commandBytesMax;
    this.scheduler = scheduler;
  }

  /// The replica checks its quota before it votes.
  @Override
  boolean hasRoomFor(long growth) {
    return true;
  }

  @Override
  int commandBytesMax() {
    return commandBytesMax;
  }

  @Override
  public void submit(Command command, Consumer<Outcome<KvResult>> reply) {
    transport.call(
        request(Kind.SUBMIT).raw(KvCodec.encode(command)).toBytes(),
        false,
        outcome -> reply.accept(items(outcome, KvResultCodec::decode).map(List::getFirst)));
  }

  @Override
  public void submitIdempotent(Command command, Consumer<Outcome<KvResult>> reply) {
    ask(
        request(Kind.SUBMIT_IDEMPOTENT).raw(KvCodec.encode(command)),
        KvResultCodec::decode,
        outcome -> reply.accept(outcome.map(List::getFirst)));
  }

  /// Always linearizable, because the replica that answers may have just started.
  @Override
  void hasReached(
      Consistency consistency, long history, long revision, Consumer<Outcome<Boolean>> reply) {
    ask(
        request(Kind.HAS_REACHED).u64(history).u64(revision),
        item -> item,
        outcome -> reply.accept(outcome.map(items -> !items.isEmpty())));
  }

  @Override
  void validate(TransactionPart part, Consumer<Outcome<Optional<KvResult>>> reply) {
    ask(
        request(Kind.VALIDATE).raw(encodePart(part)),
        KvResultCodec::decode,
        outcome -> reply.accept(outcome.map(refusals -> refusals.stream().findFirst())));
  }

  @Override
  void listPrepared(Consumer<Outcome<List<Command.Prepare>>> reply) {
    ask(request(Kind.LIST_PREPARED), item -> (Command.Prepare) KvCodec.decode(item), reply);
  }

  @Override
  void readRanges(List<KvOperation.Range> ranges, Consumer<Outcome<List<RangeResult>>> reply) {
    ask(
        request(Kind.READ_RANGES).raw(encodeOperations(ranges)),
        item -> (RangeResult) KvResultCodec.decode(item),
        reply);
  }

  @Override
  void readAgain(
      TransactionPart part,
      boolean onlyIfChanged,
      BooleanSupplier isAbandoned,
      Consumer<Outcome<List<KvResponse.Range>>> reply) {
    ask(
        request(Kind.READ_AGAIN).flag(onlyIfChanged).raw(encodePart(part)),
        KvResultCodec::decode,
        outcome -> {
          if (outcome instanceof Outcome.Done(var results, _)
              && results.stream().anyMatch(KvError.class::isInstance)) {
            reply.accept(new Outcome.Refused<>(Outcome.Reason.OVERLOADED));
          } else {
            reply.accept(
                outcome.map(
                    results -> results.stream().map(KvResponse.Range.class::cast).toList()));
          }
        });
  }

  /// If the end goes to another replica, the reservation expires.
  @Override
  Runnable reserve(KvOperation accesses) {
    long token = scheduler.random(Long.MAX_VALUE);
    ask(
        request(Kind.RESERVE).u64(token).raw(encodeOperations(List.of(accesses))),
        item -> item,
        _ -> {});
    return () -> ask(request(Kind.END_RESERVATION).u64(token), item -> item, _ -> {});
  }

  @Override
  void afterConflictingReads(TransactionPart part, Runnable action) {
    ask(request(Kind.AWAIT_READS).raw(encodePart(part)), item -> item, _ -> action.run());
  }

  @Override
  public void replaceHistory(long history, Consumer<Outcome<?>> reply) {
    ask(request(Kind.REPLACE_HISTORY).u64(history), item -> item, reply::accept);
  }

  private <A> void ask(
      Encoder request, Function<Bytes, A> decoder, Consumer<Outcome<List<A>>> reply) {
    transport.call(request.toBytes(), true, outcome -> reply.accept(items(outcome, decoder)));
  }

  private static <A> Outcome<List<A>> items(Outcome<Bytes> call, Function<Bytes, A> decoder) {
    return switch (call) {
      case Outcome.Done(var response, _) ->
          ParticipantFormat.decodeResponse(response)
              .map(items -> items.stream().map(decoder).toList());
      case Outcome.Refused(var reason) -> new Outcome.Refused<>(reason);
      case Outcome.Unknown(var doubt) -> new Outcome.Unknown<>(doubt);
    };
  }
}

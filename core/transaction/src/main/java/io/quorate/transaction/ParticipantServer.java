package io.quorate.transaction;

import static io.quorate.transaction.ParticipantFormat.decodeOperations;
import static io.quorate.transaction.ParticipantFormat.decodePart;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.kv.Command;
import io.quorate.kv.KvError;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.LostValueException;
import io.quorate.kv.RangeResult;
import io.quorate.kv.TransactionPart;
import io.quorate.kv.UnavailableValueException;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.format.KvResultCodec;
import io.quorate.kv.state.ResponseSize;
import io.quorate.kv.state.StorageGrowth;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// Executes the requests of [RemoteParticipant]s at this node's replicas. Used on the node's
/// thread.
public final class ParticipantServer {
  private static final Outcome<List<Bytes>> NO_ITEMS = new Outcome.Done<>(List.of(), 0);
  private static final TransactionPart NO_PART = new TransactionPart(List.of(), List.of());

  private final Scheduler scheduler;
  private final long responseBytesMax;

  /// What ends the reservations of other nodes, by their tokens.
  private final Map<Long, Runnable> reservations = new HashMap<>();

  public ParticipantServer(Scheduler scheduler, TransactionOptions options) {
    this.scheduler = scheduler;
    this.responseBytesMax =
        2L * options.bytesMax(); // the values of a part, with keys and revisions
  }

  /// @param respond called once, by any thread
  public void handle(LocalParticipant keyspace, Bytes request, Consumer<Bytes> respond) {
    Decoder<IllegalArgumentException> in = Decoder.of(request, IllegalArgumentException::new);
    Consumer<Outcome<List<Bytes>>> reply =
        outcome -> respond.accept(ParticipantFormat.encodeResponse(outcome));
    Consumer<Outcome<KvResult>> executed =
        outcome -> reply.accept(outcome.map(ParticipantServer::onlyItem));
    switch (ParticipantFormat.readKind(in)) {
      case SUBMIT -> submit(keyspace, KvCodec.decode(in.rest()), executed);
      case SUBMIT_IDEMPOTENT -> keyspace.submitIdempotent(KvCodec.decode(in.rest()), executed);
      case HAS_REACHED ->
          keyspace.hasReached(
              Consistency.LINEARIZABLE,
              in.u64(),
              in.u64(),
              outcome -> reply.accept(outcome.map(has -> has ? List.of(Bytes.EMPTY) : List.of())));
      case VALIDATE ->
          keyspace.validate(
              decodePart(in.rest()),
              outcome ->
                  reply.accept(
                      outcome.map(
                          refusal -> refusal.stream().map(KvResultCodec::encode).toList())));
      case LIST_PREPARED ->
          keyspace.listPrepared(
              outcome -> reply.accept(outcome.map(ParticipantServer::withoutParts)));
      case READ_RANGES ->
          keyspace.readRanges(
              decodeOperations(in.rest()).stream().map(KvOperation.Range.class::cast).toList(),
              outcome -> sendRanges(outcome, reply));
      case READ_AGAIN -> {
        boolean onlyIfChanged = in.flag();
        keyspace.readAgain(
            decodePart(in.rest()),
            onlyIfChanged,
            () -> false,
            outcome -> sendRanges(outcome, reply));
      }
      case RESERVE -> {
        long token = in.u64();
        reservations.computeIfAbsent(
            token, _ -> keyspace.reserve(decodeOperations(in.rest()).getFirst()));
        scheduler.schedule(ReadReservations.MAX_DURATION, () -> endReservation(token));
        reply.accept(NO_ITEMS);
      }
      case END_RESERVATION -> {
        endReservation(in.u64());
        reply.accept(NO_ITEMS);
      }
      case REPLACE_HISTORY ->
          keyspace.replaceHistory(in.u64(), outcome -> reply.accept(outcome.map(_ -> List.of())));
      case AWAIT_READS ->
          ReadReservations.afterConflicting(
              List.of(new Branch(keyspace, decodePart(in.rest()))),
              scheduler,
              () -> reply.accept(NO_ITEMS));
    }
  }

  private static void submit(
      Participant keyspace, Command command, Consumer<Outcome<KvResult>> reply) {
    TransactionPart part =
        command instanceof Command.Prepare prepare
            ? prepare.part()
            : command instanceof Command.Commit commit ? commit.part() : NO_PART;
    if (keyspace.hasRoomFor(StorageGrowth.of(part))) {
      keyspace.submit(command, reply);
    } else {
      reply.accept(new Outcome.Done<>(KvError.NO_SPACE, 0));
    }
  }

  private void endReservation(long token) {
    Optional.ofNullable(reservations.remove(token)).ifPresent(Runnable::run);
  }

  private static List<Bytes> withoutParts(List<Command.Prepare> prepared) {
    return prepared.stream()
        .map(each -> KvCodec.encode(new Command.Prepare(each.transaction(), each.note(), NO_PART)))
        .toList();
  }

  private static List<Bytes> onlyItem(KvResult result) {
    return List.of(KvResultCodec.encode(result));
  }

  /// The values may be in files, so another thread encodes them.
  private <R extends RangeResult> void sendRanges(
      Outcome<List<R>> outcome, Consumer<Outcome<List<Bytes>>> reply) {
    scheduler.runInBackground(() -> {
      try {
        reply.accept(outcome.map(this::encodeRanges));
      } catch (LostValueException _) {
        reply.accept(outcome.map(_ -> onlyItem(KvError.VALUE_LOST)));
      } catch (UnavailableValueException | UncheckedIOException _) {
        reply.accept(new Outcome.Refused<>(Outcome.Reason.STATE_NOT_REACHED));
      }
    });
  }

  private List<Bytes> encodeRanges(List<? extends RangeResult> results) {
    List<Bytes> items = new ArrayList<>();
    long bytesLeft = responseBytesMax;
    for (RangeResult result : results) {
      switch (result) {
        case KvError error -> {
          return onlyItem(error);
        }
        case KvResponse.Range range -> {
          if (ResponseSize.exceeds(range, bytesLeft)) {
            return onlyItem(KvError.REQUEST_TOO_LARGE);
          }
          items.add(KvResultCodec.encode(range.inMemory()));
        }
      }
      bytesLeft -= items.getLast().length();
    }
    return items;
  }
}

package io.quorate.transaction;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvError;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.LostValueException;
import io.quorate.kv.RangeResult;
import io.quorate.kv.ReadSetEntry;
import io.quorate.kv.TransactionPart;
import io.quorate.kv.UnavailableValueException;
import io.quorate.optimistic.RequestFailure;
import io.quorate.optimistic.Store;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Outcome;
import io.quorate.transaction.TransactionResult.AbortReason;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// The keyspaces of the node that a program embeds. Must not be used on the node's thread.
final class LocalStore implements Store {
  /// A running node answers much sooner; one that was closed never does.
  private static final Duration ANSWER_MAX = Duration.ofSeconds(30);

  private final Coordinator coordinator;
  private final Participants keyspaces;

  LocalStore(Coordinator coordinator, Participants keyspaces) {
    this.coordinator = coordinator;
    this.keyspaces = keyspaces;
  }

  /// Always waits for prepared transactions that are about to change what is read.
  @Override
  public Found read(String keyspace, Range range, boolean mayBeOld) throws RequestFailure {
    return unlessDamaged(keyspace, () -> read(keyspace, range));
  }

  private Found read(String keyspace, Range range) throws RequestFailure {
    Participant participant =
        keyspaces
            .find(keyspace)
            .orElseThrow(
                () -> aborted(new AbortReason.InvalidRequest("there is no keyspace " + keyspace)));
    KvOperation.Range request = new KvOperation.Range(range.key(), range.end(), RANGE_KEYS_MAX, 0);
    Outcome<RangeResult> outcome =
        LocalStore.<Outcome<RangeResult>>await(
            reply ->
                participant.readRanges(
                    List.of(request), ranges -> reply.accept(ranges.map(List::getFirst))),
            new Outcome.Refused<>(Outcome.Reason.STOPPED));
    return switch (outcome) {
      case Outcome.Done(KvResponse.Range response, _) ->
          found(response, new Origin(participant.id().value(), 0));
      case Outcome.Done(KvError error, _) ->
          throw aborted(new AbortReason.Refused(keyspace, error));
      case Outcome.Refused(var reason) -> throw unanswered(keyspace, reason);
      case Outcome.Unknown(var reason) -> throw unanswered(keyspace, reason);
    };
  }

  private static Found found(KvResponse.Range response, Origin origin) {
    SortedMap<Bytes, Bytes> values = new TreeMap<>();
    response.inMemory().kvs().forEach(kv -> values.put(kv.key(), kv.value()));
    return new Found(values, response.count(), response.revision(), origin);
  }

  /// A damaged value may be repaired before the next attempt, unless it is lost.
  private static Found unlessDamaged(String keyspace, Request<Found> read) throws RequestFailure {
    try {
      return read.make();
    } catch (LostValueException _) {
      throw aborted(new AbortReason.Refused(keyspace, KvError.VALUE_LOST));
    } catch (UnavailableValueException | UncheckedIOException e) {
      throw unanswered(keyspace, e);
    }
  }

  @Override
  public Optional<Reservation> reserve(SortedMap<String, Part> aborted) {
    Optional<ReadAgainResult> answer =
        await(
            reply -> coordinator.readAgain(transaction(aborted), () -> false, reply),
            Optional.empty());
    return answer.map(result -> {
      Map<String, List<Request<Found>>> reads = new HashMap<>();
      aborted.forEach((keyspace, part) -> {
        List<Request<Found>> found = new ArrayList<>();
        for (KvResponse.Range range : result.ranges().getOrDefault(keyspace, List.of())) {
          found.add(() -> unlessDamaged(keyspace, () -> found(range, part.origin())));
        }
        reads.put(keyspace, found);
      });
      return new Reservation(result.reservation(), reads);
    });
  }

  @Override
  public void commit(SortedMap<String, Part> parts, long reservation) throws RequestFailure {
    TransactionResult result =
        LocalStore.<TransactionResult>await(
            reply -> coordinator.commitReserved(transaction(parts), reservation, reply),
            parts.values().stream().anyMatch(part -> !part.writes().isEmpty())
                ? new TransactionResult.Unknown(Optional.empty())
                : new TransactionResult.Aborted(
                    new AbortReason.Unavailable("this node does not answer")));
    switch (result) {
      case TransactionResult.Committed _ -> {}
      case TransactionResult.Aborted(var reason) -> throw aborted(reason);
      case TransactionResult.Unknown _ ->
          throw new RequestFailure(
              RequestFailure.Kind.UNKNOWN, new TransactionFailedException(result));
    }
  }

  @Override
  public RequestFailure otherOrigin(String keyspace) {
    return aborted(AbortReason.Unavailable.recreated(keyspace));
  }

  private static Transaction transaction(SortedMap<String, Part> parts) {
    SortedMap<String, TransactionPart> work = new TreeMap<>();
    SortedMap<String, NodeId> readIn = new TreeMap<>();
    parts.forEach((keyspace, part) -> {
      List<ReadSetEntry> readSet = new ArrayList<>();
      for (Read read : part.reads()) {
        readSet.add(
            new ReadSetEntry(
                read.range().key(), read.range().end(), read.revision(), read.count()));
      }
      List<KvOperation.Write> writes = new ArrayList<>();
      part.writes()
          .forEach((key, value) ->
              writes.add(
                  value.isPresent()
                      ? new Command.Put(key, value.get())
                      : new Command.DeleteRange(key)));
      work.put(keyspace, new TransactionPart(readSet, writes));
      if (!readSet.isEmpty()) {
        readIn.put(keyspace, new NodeId(part.origin().group()));
      }
    });
    return new Transaction(
        work,
        readIn,
        new TreeMap<>(), // this process would not live on if the keyspaces were restored
        Transaction.AnswerWhen.DECIDED);
  }

  private static <R> R await(Consumer<Consumer<R>> request, R withoutAnswer) {
    CompletableFuture<R> answer = new CompletableFuture<>();
    request.accept(answer::complete);
    return answer.completeOnTimeout(withoutAnswer, ANSWER_MAX.toSeconds(), TimeUnit.SECONDS).join();
  }

  private static RequestFailure unanswered(String keyspace, Object why) {
    return aborted(new AbortReason.Unavailable("keyspace %s: %s".formatted(keyspace, why)));
  }

  private static RequestFailure aborted(AbortReason reason) {
    return new RequestFailure(
        switch (reason) {
          case AbortReason.Conflicting _ -> RequestFailure.Kind.CONFLICT;
          case AbortReason.Unavailable _ -> RequestFailure.Kind.UNAVAILABLE;
          case AbortReason.Refused _, AbortReason.InvalidRequest _ -> RequestFailure.Kind.REFUSED;
        },
        new TransactionFailedException(new TransactionResult.Aborted(reason)));
  }
}

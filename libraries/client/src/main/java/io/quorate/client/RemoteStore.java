package io.quorate.client;

import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.RequestOp;
import io.quorate.api.transaction.CommitRequest;
import io.quorate.api.transaction.ReadAgainRequest;
import io.quorate.api.transaction.ReadAgainResponse;
import io.quorate.api.transaction.Seen;
import io.quorate.api.transaction.TransactionsGrpc;
import io.quorate.bytes.Bytes;
import io.quorate.client.connection.Channels;
import io.quorate.client.wire.ProtoBytes;
import io.quorate.optimistic.RequestFailure;
import io.quorate.optimistic.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

/// The requests of one attempt of a transaction, all to one node. If the node fails, the next
/// attempt goes to another.
final class RemoteStore implements Store {
  /// The message of an error begins with this if the transaction is certainly not committed.
  private static final String NOTHING_DONE = "quorate: nothing was done";

  private final Nodes nodes;
  private final int node;
  private final ManagedChannel channel;
  private final Duration attemptTimeout;
  private final long end;

  /// @param timeout of the transaction
  /// @param end of the transaction, a time of [Environment#nanoTime]
  RemoteStore(Nodes nodes, Duration timeout, long end) {
    this.nodes = nodes;
    this.node = nodes.preferred();
    this.channel = nodes.connection(node);
    this.attemptTimeout = nodes.attemptTimeout(timeout);
    this.end = end;
  }

  @Override
  public Found read(String keyspace, Range range, boolean mayBeOld) throws RequestFailure {
    AtomicReference<Metadata> trailers = new AtomicReference<>();
    RangeRequest.Builder request =
        RangeRequest.newBuilder().setKey(ProtoBytes.of(range.key())).setSerializable(mayBeOld);
    if (!range.end().isEmpty()) {
      request.setRangeEnd(ProtoBytes.of(range.end())).setLimit(RANGE_KEYS_MAX);
    }
    try {
      RangeResponse response =
          nodes
              .environment()
              .call(
                  ClientInterceptors.intercept(
                      nodes.inKeyspace(node, keyspace),
                      Channels.askForHistory(),
                      MetadataUtils.newCaptureMetadataInterceptor(
                          new AtomicReference<>(), trailers)),
                  KVGrpc.getRangeMethod(),
                  within(leftOf(attemptTimeout)),
                  request.build());
      return found(
          response,
          new Origin(
              Channels.keyspaceGroup(trailers.get()), Channels.keyspaceHistory(trailers.get())));
    } catch (StatusRuntimeException e) {
      throw withoutEffect(e);
    }
  }

  private static Found found(RangeResponse response, Origin origin) {
    SortedMap<Bytes, Bytes> values = new TreeMap<>();
    response
        .getKvsList()
        .forEach(kv -> values.put(ProtoBytes.bytes(kv.getKey()), ProtoBytes.bytes(kv.getValue())));
    return new Found(values, response.getCount(), response.getHeader().getRevision(), origin);
  }

  /// A node refuses if it is of an older release, a learner or overloaded. It may first wait for
  /// the reservation of another transaction to end.
  @Override
  public Optional<Reservation> reserve(SortedMap<String, Part> aborted) throws RequestFailure {
    ReadAgainResponse answer;
    try {
      answer =
          nodes
              .environment()
              .call(
                  channel,
                  TransactionsGrpc.getReadAgainMethod(),
                  within(leftOf(attemptTimeout.plus(RESERVATION_MAX))),
                  ReadAgainRequest.newBuilder()
                      .addAllParts(messages(aborted, value -> Optional.empty()))
                      .build());
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
        throw withoutEffect(e);
      }
      return Optional.empty();
    }
    Map<String, List<Request<Found>>> reads = new HashMap<>();
    var answers = answer.getFoundList().iterator();
    aborted.forEach((keyspace, part) -> {
      List<Request<Found>> found = new ArrayList<>();
      if (answers.hasNext()) {
        answers
            .next()
            .getRangesList()
            .forEach(range -> found.add(() -> found(range, part.origin())));
      }
      reads.put(keyspace, found);
    });
    return Optional.of(new Reservation(answer.getTurn(), reads));
  }

  /// Only this node can answer whether the transaction is committed. So the commit, once it is
  /// sent, may take all the time that is left.
  @Override
  public void commit(SortedMap<String, Part> parts, long reservation) throws RequestFailure {
    WriteOutcomeTracer tracer = new WriteOutcomeTracer();
    boolean hasSentWrites = false;
    try {
      nodes.awaitConnection(channel, leftOf(attemptTimeout));
      hasSentWrites = parts.values().stream().anyMatch(part -> !part.writes().isEmpty());
      send(parts, reservation, within(left()).withStreamTracerFactory(tracer));
    } catch (StatusRuntimeException e) {
      Status status = e.getStatus();
      if (!hasSentWrites
          || status.getCode() == Status.Code.ABORTED
          || String.valueOf(status.getDescription()).startsWith(NOTHING_DONE)
          || !(tracer.of(status) instanceof Outcome.Unknown<?>)) {
        throw withoutEffect(e);
      }
      if (Nodes.isFaultOfNode(status)) {
        nodes.leave(node);
      }
      throw new RequestFailure(RequestFailure.Kind.UNKNOWN, new AttemptFailedException(e));
    }
  }

  @Override
  public void validate(SortedMap<String, Part> reads, long reservation, Throwable thrown)
      throws RequestFailure {
    try {
      send(reads, reservation, within(leftOf(attemptTimeout)));
    } catch (StatusRuntimeException e) {
      throw withoutEffect(
          e.getStatus()
              .augmentDescription("the transaction failed on values that may be old: " + thrown)
              .asRuntimeException());
    }
  }

  private void send(SortedMap<String, Part> parts, long reservation, CallOptions options) {
    CommitRequest request =
        CommitRequest.newBuilder()
            .setTurn(reservation)
            .addAllParts(messages(parts, value -> value))
            .build();
    var unused =
        nodes.environment().call(channel, TransactionsGrpc.getCommitMethod(), options, request);
  }

  /// Or the server is of another release since the first read, and names the origin now.
  @Override
  public RequestFailure otherOrigin(String keyspace) {
    return withoutEffect(
        Status.UNAVAILABLE
            .withDescription(
                "keyspace %s has other data since it was read; begin again".formatted(keyspace))
            .asRuntimeException());
  }

  /// Another node may accept what a learner refuses. A keyspace without room has none on any node.
  private RequestFailure withoutEffect(StatusRuntimeException error) {
    Status status = error.getStatus();
    RequestFailure.Kind kind =
        switch (status.getCode()) {
          case ABORTED -> RequestFailure.Kind.CONFLICT;
          case UNAVAILABLE, DEADLINE_EXCEEDED, FAILED_PRECONDITION ->
              RequestFailure.Kind.UNAVAILABLE;
          case RESOURCE_EXHAUSTED ->
              WriteOutcomeTracer.isTooLarge(status) || WriteOutcomeTracer.hasNoSpace(status)
                  ? RequestFailure.Kind.REFUSED
                  : RequestFailure.Kind.UNAVAILABLE;
          default -> RequestFailure.Kind.REFUSED;
        };
    if (kind == RequestFailure.Kind.UNAVAILABLE) {
      nodes.leave(node);
    }
    return new RequestFailure(kind, new AttemptFailedException(error));
  }

  /// @param sent what is sent of each written value
  private static List<io.quorate.api.transaction.Part> messages(
      SortedMap<String, Part> parts, UnaryOperator<Optional<Bytes>> sent) {
    List<io.quorate.api.transaction.Part> messages = new ArrayList<>();
    parts.forEach((keyspace, part) -> {
      var message =
          io.quorate.api.transaction.Part.newBuilder()
              .setKeyspace(keyspace)
              .setGroup(part.origin().group())
              .setHistory(part.origin().history());
      for (Read read : part.reads()) {
        message.addSeen(
            Seen.newBuilder()
                .setKey(ProtoBytes.of(read.range().key()))
                .setRangeEnd(ProtoBytes.of(read.range().end()))
                .setRevision(read.revision())
                .setCount(read.count()));
      }
      part.writes().forEach((key, value) -> message.addWrites(write(key, sent.apply(value))));
      messages.add(message.build());
    });
    return messages;
  }

  private static RequestOp.Builder write(Bytes key, Optional<Bytes> value) {
    if (value.isEmpty()) {
      return RequestOp.newBuilder()
          .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(ProtoBytes.of(key)));
    }
    return RequestOp.newBuilder()
        .setRequestPut(
            PutRequest.newBuilder()
                .setKey(ProtoBytes.of(key))
                .setValue(ProtoBytes.of(value.get())));
  }

  private CallOptions within(Duration time) {
    return CallOptions.DEFAULT.withDeadline(nodes.environment().deadlineAfter(time.toNanos()));
  }

  private Duration left() {
    return Duration.ofNanos(Math.max(1, end - nodes.environment().nanoTime()));
  }

  private Duration leftOf(Duration atMost) {
    Duration left = left();
    return left.compareTo(atMost) < 0 ? left : atMost;
  }
}

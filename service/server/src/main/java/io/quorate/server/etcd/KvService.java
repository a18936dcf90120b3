package io.quorate.server.etcd;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.api.etcd.CompactionRequest;
import io.quorate.api.etcd.CompactionResponse;
import io.quorate.api.etcd.DeleteRangeRequest;
import io.quorate.api.etcd.DeleteRangeResponse;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.PutResponse;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.api.etcd.RangeStreamResponse;
import io.quorate.api.etcd.ResponseHeader;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.etcd.TxnResponse;
import io.quorate.grpc.CallConnection;
import io.quorate.kv.Command;
import io.quorate.kv.DecidedWrite;
import io.quorate.kv.KvError;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvStore;
import io.quorate.kv.KvView;
import io.quorate.kv.RangeResult;
import io.quorate.kv.RequestCheck;
import io.quorate.kv.ResponseSize;
import io.quorate.runtime.Consistency;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.LongRead;
import io.quorate.server.keyspace.ReadOptions;
import io.quorate.server.keyspace.WriteCheck;
import io.quorate.server.metadata.KeyspaceSelector;
import io.quorate.server.rpc.Errors;
import io.quorate.server.rpc.OpenCall;
import io.quorate.server.rpc.Reply;
import io.quorate.server.rpc.RequestLimits;
import io.quorate.server.rpc.RequestMapper;
import io.quorate.server.rpc.ResponseExecutor;
import io.quorate.server.rpc.ResponseMapper;
import io.quorate.server.rpc.UnaryMethod;
import io.quorate.server.rpc.WorkerThreads;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/// etcd's `KV` service.
///
/// Reads of a single key are executed on the node's thread if its value is in memory. For range
/// reads and read-only txns, the node's thread only creates an immutable view of the state in
/// constant time, and [WorkerThreads] read from it.
///
/// Each object executes one request.
final class KvService {
  /// Longer answers to a range are encoded in parts.
  private static final int WHOLE_BYTES_MAX = 1 << 20;

  private final Keyspace keyspace;
  private final RequestLimits limits;
  private final WorkerThreads workers;
  private final ResponseExecutor answers;
  private final ReadOptions options = ReadOptions.current();
  private final boolean takesParts = CallConnection.KEY.get().takesLongAnswers();

  private KvService(
      Keyspace keyspace, RequestLimits limits, WorkerThreads workers, ResponseExecutor answers) {
    this.keyspace = keyspace;
    this.limits = limits;
    this.workers = workers;
    this.answers = answers;
  }

  /// The methods of the service, each executed in the selected keyspace.
  static List<UnaryMethod<?, ?>> methods(
      KeyspaceSelector selector, RequestLimits limits, WorkerThreads workers) {
    ResponseExecutor answers = new ResponseExecutor(workers, limits);
    Function<Keyspace, KvService> of =
        keyspace -> new KvService(keyspace, limits, workers, answers);
    return List.of(
        selector.method(
            orInParts(KVGrpc.getRangeMethod()),
            of,
            (service, request, reply) -> service.range(request, false, reply)),
        selector.method(
            orInParts(KVGrpc.getRangeStreamMethod()),
            of,
            (service, request, reply) -> service.range(request, true, reply)),
        selector.method(KVGrpc.getPutMethod(), of, KvService::put),
        selector.method(KVGrpc.getDeleteRangeMethod(), of, KvService::deleteRange),
        selector.method(KVGrpc.getTxnMethod(), of, KvService::txn),
        selector.method(KVGrpc.getCompactMethod(), of, KvService::compact));
  }

  /// The same method, whose answer may also be a [RangeInParts]. For the server it has one answer,
  /// however many messages that takes.
  @SuppressWarnings("unchecked") // the port does not pass such an answer to the marshaller
  private static MethodDescriptor<RangeRequest, Object> orInParts(
      MethodDescriptor<RangeRequest, ?> method) {
    return (MethodDescriptor<RangeRequest, Object>)
        method.toBuilder().setType(MethodDescriptor.MethodType.UNARY).build();
  }

  /// @param isStream whether the method is `RangeStream`
  private void range(RangeRequest message, boolean isStream, Reply<Object> reply) {
    KvOperation.Range request = RequestMapper.range(message);
    if (isRefused(RequestCheck.check(request), reply)) {
      return;
    }
    BiFunction<ResponseHeader, KvResponse.Range, Object> whole =
        (header, response) -> {
          RangeResponse answer = ResponseMapper.range(header, response);
          return isStream
              ? RangeStreamResponse.newBuilder().setRangeResponse(answer).build()
              : answer;
        };
    if (request.rangeEnd().isEmpty()) {
      readKey(request, whole, reply);
      return;
    }
    LongRead read = keyspace.views().newRead(reply::isAbandoned);
    OpenCall reading = read.endingWith(reply);
    readFromView(
        request,
        request.serializable(),
        view -> view.range(request),
        read,
        reading,
        (result, repeat) -> {
          switch (result) {
            case KvResponse.Range response when isSentInParts(response, isStream, reply) ->
                answerTo(
                        request,
                        response,
                        (header, _) ->
                            isStream
                                ? Optional.of(
                                    RangeInParts.asStream(read, response, header, workers.large()))
                                : RangeInParts.asMessage(read, response, header, workers.large()))
                    .get()
                    .ifPresentOrElse(reply::answer, () -> reading.fail(Errors.ANSWER_TOO_LARGE));
            case KvResponse.Range response ->
                answers.readLong(
                    response, reply, answerTo(request, response, whole), repeat, read::end);
            case KvError error -> reading.fail(Errors.of(error));
          }
        });
  }

  private void readKey(
      KvOperation.Range request,
      BiFunction<ResponseHeader, KvResponse.Range, Object> whole,
      Reply<Object> reply) {
    Consumer<RangeResult> answer =
        result -> {
          switch (result) {
            case KvResponse.Range response ->
                answers.read(response, reply, answerTo(request, response, whole));
            case KvError error -> reply.fail(Errors.of(error));
          }
        };
    keyspace
        .requests()
        .read(
            options,
            request,
            request.serializable(),
            store -> store.hasKeysInMemory(request) ? store.range(request) : store.view(),
            reply,
            found -> {
              switch (found) {
                case KvView view ->
                    reply.answerBy(workers.reads(), () -> answer.accept(view.range(request)));
                case KvResponse.Range range when !range.isInMemory() ->
                    reply.answerBy(workers.reads(), () -> answer.accept(range));
                default -> answer.accept((RangeResult) found);
              }
            });
  }

  private void put(PutRequest message, Reply<PutResponse> reply) {
    Command.Put request = RequestMapper.put(message);
    keyspace.size().admit(request, objection -> put(message, request, objection, reply));
  }

  private void put(
      PutRequest message,
      Command.Put request,
      Optional<KvError> objection,
      Reply<PutResponse> reply) {
    if (!isRefused(objection, reply) && !isRefused(RequestCheck.check(request), reply)) {
      write(
          message,
          request,
          reply,
          response ->
              ResponseMapper.put(keyspace.header(response.revision()), (KvResponse.Put) response));
    }
  }

  private void deleteRange(DeleteRangeRequest message, Reply<DeleteRangeResponse> reply) {
    Command.DeleteRange request = RequestMapper.deleteRange(message);
    if (!isRefused(RequestCheck.check(request), reply)) {
      write(
          message,
          request,
          reply,
          response ->
              ResponseMapper.deleteRange(
                  keyspace.header(response.revision()), (KvResponse.DeleteRange) response));
    }
  }

  private void txn(TxnRequest message, Reply<TxnResponse> reply) {
    Command.Txn request = RequestMapper.txn(message);
    keyspace.size().admit(request, objection -> txn(message, request, objection, reply));
  }

  private void txn(
      TxnRequest message,
      Command.Txn request,
      Optional<KvError> objection,
      Reply<TxnResponse> reply) {
    if (isRefused(objection, reply)
        || isRefused(RequestCheck.check(request, limits.txnOpsMax()), reply)) {
      return;
    }
    if (!request.isReadOnly()) {
      write(
          message,
          request,
          reply,
          response ->
              ResponseMapper.txn(keyspace.header(response.revision()), (KvResponse.Txn) response));
      return;
    }
    LongRead read = keyspace.views().newRead(reply::isAbandoned);
    OpenCall reading = read.endingWith(reply);
    readFromView(
        request,
        request.isSerializable(),
        view -> view.read(request),
        read,
        reading,
        (result, repeat) -> {
          switch (result) {
            case KvResponse.Txn response ->
                answers.readLong(
                    response,
                    reply,
                    answerTo(request, response, ResponseMapper::txn),
                    repeat,
                    read::end);
            case KvError error -> reading.fail(Errors.of(error));
          }
        });
  }

  private void compact(CompactionRequest message, Reply<CompactionResponse> reply) {
    keyspace
        .requests()
        .write(
            RequestMapper.compact(message),
            reply,
            response -> {
              CompactionResponse answer =
                  ResponseMapper.compact(
                      keyspace.header(response.revision()), (KvResponse.Compact) response);
              if (message.getPhysical()) {
                answerAfterCleanup(answer, ignoringFailures(answer, reply));
              } else {
                reply.answer(answer);
              }
            });
  }

  /// Answers when the memory of the compacted versions has been freed. Polls the state, with other
  /// requests in between.
  private void answerAfterCleanup(CompactionResponse answer, Reply<CompactionResponse> reply) {
    keyspace
        .requests()
        .read(
            Consistency.SERIALIZABLE,
            KvStore::isCompactionDone,
            reply,
            isDone -> {
              if (isDone) {
                reply.answer(answer);
              } else {
                reply.answerBy(workers.answers(), () -> answerAfterCleanup(answer, reply));
              }
            });
  }

  /// Turns every failure into a successful answer. The compaction itself is committed; only the
  /// progress of freeing memory is unknown.
  private static <A> Reply<A> ignoringFailures(A answer, Reply<A> reply) {
    return new Reply<>() {
      @Override
      public void answer(A same) {
        reply.answer(same);
      }

      @Override
      public void fail(Status status) {
        reply.answer(answer);
      }

      @Override
      public boolean isAbandoned() {
        return reply.isAbandoned();
      }
    };
  }

  private <C extends Command & KvOperation, A> void write(
      MessageLite message, C command, Reply<A> reply, Function<KvResponse, A> answer) {
    if (message.getSerializedSize() > limits.requestBytesMax()) {
      reply.fail(Errors.of(KvError.REQUEST_TOO_LARGE));
      return;
    }
    WriteCheck check =
        new WriteCheck(
            keyspace, limits.answerBytesMax(), limits.requestBytesMax(), workers.reads());
    check.submit(
        command,
        reply,
        submitted ->
            keyspace
                .requests()
                .write(
                    submitted,
                    reply,
                    result -> {
                      KvResponse response = DecidedWrite.answer(command, result);
                      keyspace.requests().answered(options, command, response);
                      answers.written(response, reply, () -> answer.apply(response));
                    }));
  }

  /// A whole answer waits for its memory. Parts do not, so too many at once close connections.
  private boolean isSentInParts(KvResponse.Range response, boolean isStream, OpenCall reply) {
    return takesParts
        && ResponseSize.exceeds(response, WHOLE_BYTES_MAX)
        && (isStream || RangeInParts.savesMemory(response) || !answers.canBuild(response, reply));
  }

  /// Reads on a worker thread. If the answer needs more memory than is free, the result is dropped
  /// and read again later, so that waiting reads hold nothing but their view.
  ///
  /// @param answer gets the result, and how to repeat the read
  private <A> void readFromView(
      KvOperation request,
      boolean serializable,
      Function<KvView, A> question,
      LongRead held,
      OpenCall reply,
      BiConsumer<A, Optional<LongConsumer>> answer) {
    keyspace
        .requests()
        .read(
            options,
            request,
            serializable,
            held::begin,
            reply,
            read -> {
              Runnable again = () -> answer.accept(question.apply(read.view()), Optional.empty());
              LongConsumer repeat = bytes -> answers.repeat(again, bytes, reply);
              workers.read(
                  request,
                  read::view,
                  reply,
                  () -> answer.accept(question.apply(read.view()), Optional.of(repeat)));
            });
  }

  /// Builds the answer to a read, counts the read, and tells the client's session of it.
  private <R extends KvResponse.OfOperation, A> Supplier<A> answerTo(
      KvOperation request, R response, BiFunction<ResponseHeader, R, A> answer) {
    return () -> {
      keyspace.counts().done(response);
      keyspace.requests().answered(options, request, response);
      return answer.apply(keyspace.header(response.revision()), response);
    };
  }

  private static boolean isRefused(Optional<KvError> error, OpenCall reply) {
    error.ifPresent(found -> reply.fail(Errors.withoutEffect(Errors.of(found))));
    return error.isPresent();
  }
}

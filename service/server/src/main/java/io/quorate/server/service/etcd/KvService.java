package io.quorate.server.service.etcd;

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
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.etcd.TxnResponse;
import io.quorate.kv.Command;
import io.quorate.kv.KvError;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.RangeResult;
import io.quorate.kv.plan.RequestCheck;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.state.KvView;
import io.quorate.runtime.Consistency;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.HeldView;
import io.quorate.server.base.rpc.KvReply;
import io.quorate.server.base.rpc.OpenCall;
import io.quorate.server.base.rpc.Reply;
import io.quorate.server.base.rpc.RequestKeys;
import io.quorate.server.base.rpc.RequestLimits;
import io.quorate.server.base.rpc.RequestMapper;
import io.quorate.server.base.rpc.ResponseMapper;
import io.quorate.server.base.rpc.WorkerThreads;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.Audit;
import io.quorate.server.call.CallHead;
import io.quorate.server.call.Effect;
import io.quorate.server.call.Handler;
import io.quorate.server.call.Handler.Trait;
import io.quorate.server.call.KeyspaceSelector;
import io.quorate.server.call.Reach;
import io.quorate.server.call.Repeat;
import io.quorate.server.call.Work;
import io.quorate.server.call.audit.WriteFields;
import io.quorate.server.call.guard.RequiredAccess;
import io.quorate.server.keyspace.ClientWrite;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.LongRead;
import io.quorate.server.keyspace.request.ReadOptions;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/// etcd's `KV` service.
///
/// Reads of a single key are executed on the node's thread if its value is in memory. For range
/// reads and read-only txns, the node's thread only creates an immutable view of the state in
/// constant time, and [WorkerThreads] read from it.
///
/// Each object executes one request.
final class KvService {
  private final Keyspace keyspace;
  private final RequestLimits limits;
  private final WorkerThreads workers;
  private final ReadOptions options;

  private KvService(Keyspace keyspace, CallHead call, RequestLimits limits, WorkerThreads workers) {
    this.options = call.read();
    this.keyspace = keyspace;
    this.limits = limits;
    this.workers = workers;
  }

  /// The methods of the service, each executed in the selected keyspace.
  static List<ApiMethod<?, ?>> methods(
      KeyspaceSelector selector, RequestLimits limits, WorkerThreads workers) {
    BiFunction<Keyspace, CallHead, KvService> of =
        (keyspace, call) -> new KvService(keyspace, call, limits, workers);
    return List.of(
        new ApiMethod<>(
            KVGrpc.getRangeMethod(),
            Reach.KEYSPACE,
            RequiredAccess::range,
            Work::ofRange,
            _ -> Repeat.ALWAYS,
            Audit.never(),
            List.of("kv/range"),
            Handler.with(
                selector.atReplica(of, KvService::range), Trait.READ_OPTIONS, Trait.AT_LEARNERS)),
        new ApiMethod<>(
            // For the server it has one answer, however many messages that takes.
            KVGrpc.getRangeStreamMethod().toBuilder()
                .setType(MethodDescriptor.MethodType.UNARY)
                .build(),
            Reach.KEYSPACE,
            RequiredAccess::range,
            Work::ofRange,
            _ -> Repeat.ALWAYS,
            Audit.never(),
            List.of(),
            Handler.with(
                selector.atReplica(of, KvService::rangeStream),
                Trait.READ_OPTIONS,
                Trait.AT_LEARNERS,
                Trait.PARTS_ARE_MESSAGES)),
        new ApiMethod<>(
            KVGrpc.getPutMethod(),
            Reach.KEYSPACE,
            RequiredAccess::put,
            (put, _) -> Effect.ADD.on(RequestKeys.single(put.getKey())),
            _ -> Repeat.NEVER,
            Audit.keys((put, keyspace, _) -> Stream.of(WriteFields.put(put, keyspace))),
            List.of("kv/put"),
            Handler.with(selector.atReplica(of, KvService::put), Trait.SESSION_OPTIONS)),
        new ApiMethod<>(
            KVGrpc.getDeleteRangeMethod(),
            Reach.KEYSPACE,
            RequiredAccess::delete,
            (delete, _) -> Effect.FREE.on(RequestKeys.of(delete)),
            _ -> Repeat.NEVER,
            Audit.keys(
                (delete, keyspace, done) -> Stream.of(WriteFields.delete(delete, keyspace, done))),
            List.of("kv/deleterange"),
            Handler.with(selector.atReplica(of, KvService::deleteRange), Trait.SESSION_OPTIONS)),
        new ApiMethod<>(
            KVGrpc.getTxnMethod(),
            Reach.KEYSPACE,
            RequiredAccess::txn,
            Work::ofTxn,
            new Repeat.IfReadOnly<>(Work::isReadOnly),
            Audit.keys(WriteFields::txn),
            List.of("kv/txn"),
            Handler.with(selector.atReplica(of, KvService::txn), Trait.READ_OPTIONS)),
        new ApiMethod<>(
            KVGrpc.getCompactMethod(),
            Reach.KEYSPACE,
            (_, keyspace) -> RequiredAccess.compaction(keyspace),
            (_, _) -> Effect.FREE.work(),
            _ -> Repeat.NEVER,
            Audit.keys((compaction, keyspace, _) ->
                Stream.of(WriteFields.in(keyspace).with("revision", compaction.getRevision()))),
            List.of("kv/compaction"),
            selector.atReplica(of, KvService::compact)));
  }

  private void range(RangeRequest message, Reply<RangeResponse> reply) {
    range(message, new KvReply<>(reply, this::rangeMessage, workers, limits, keyspace.responses()));
  }

  private void rangeStream(RangeRequest message, Reply<RangeStreamResponse> reply) {
    range(
        message,
        new KvReply<>(
            reply,
            response ->
                RangeStreamResponse.newBuilder().setRangeResponse(rangeMessage(response)).build(),
            workers,
            limits,
            keyspace.responses()));
  }

  private RangeResponse rangeMessage(KvResponse response) {
    return ResponseMapper.range(keyspace.header(response.revision()), (KvResponse.Range) response);
  }

  private void range(RangeRequest message, KvReply<?> out) {
    KvOperation.Range request = RequestMapper.range(message);
    if (isRefused(RequestCheck.check(request), out.reply())) {
      return;
    }
    if (request.rangeEnd().isEmpty()) {
      readKey(request, out);
    } else {
      readFromView(request, request.serializable(), view -> (KvResult) view.range(request), out);
    }
  }

  private void readKey(KvOperation.Range request, KvReply<?> out) {
    Reply<?> reply = out.reply();
    Consumer<RangeResult> answer = result -> answer(request, (KvResult) result, HeldView.NONE, out);
    keyspace
        .requests()
        .read(
            options,
            request,
            request.serializable(),
            store -> store.rangeOfKey(request).map(Object.class::cast).orElseGet(store::view),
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
    if (!isRefused(keyspace.size().objectionTo(request), reply)
        && !isRefused(RequestCheck.check(request), reply)) {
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
    if (isRefused(keyspace.size().objectionTo(request), reply)
        || isRefused(RequestCheck.check(request, limits.txnOpsMax()), reply)) {
      return;
    }
    Function<KvResponse, TxnResponse> answer =
        response ->
            ResponseMapper.txn(keyspace.header(response.revision()), (KvResponse.Txn) response);
    if (request.isReadOnly()) {
      readFromView(
          request,
          request.isSerializable(),
          view -> (KvResult) view.read(request),
          new KvReply<>(reply, answer, workers, limits, keyspace.responses()));
    } else {
      write(message, request, reply, answer);
    }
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
      public void drop() {
        reply.drop();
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
    new ClientWrite(
            keyspace,
            options,
            new KvReply<>(reply, answer, workers, limits, keyspace.responses()),
            null)
        .begin(command);
  }

  /// Reads on a worker thread, from a view that is held until the response is encoded.
  private void readFromView(
      KvOperation request,
      boolean serializable,
      Function<KvView, KvResult> question,
      KvReply<?> out) {
    LongRead read = keyspace.views().newRead(out.reply()::isAbandoned);
    OpenCall call = read.endingWith(out.reply());
    keyspace
        .requests()
        .read(
            options,
            request,
            serializable,
            read::begin,
            call,
            _ ->
                workers.read(
                    request,
                    read::view,
                    call,
                    () -> answer(request, question.apply(read.view()), read, out)));
  }

  /// Sends the result of a read, counts the read, and tells the client's session of it.
  private void answer(KvOperation request, KvResult result, HeldView view, KvReply<?> out) {
    if (result instanceof KvResponse.OfOperation response) {
      keyspace.counts().done(response);
      keyspace.requests().answered(options, request, response);
      out.sendRead(response, view);
    } else {
      view.end();
      out.reply().fail(Errors.of((KvError) result));
    }
  }

  private static boolean isRefused(Optional<KvError> error, OpenCall reply) {
    error.ifPresent(found -> reply.fail(Errors.withoutEffect(Errors.of(found))));
    return error.isPresent();
  }
}

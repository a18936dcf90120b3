package io.quorate.server.service.etcd;

import io.quorate.api.lock.LockGrpc;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.lock.LockResponse;
import io.quorate.api.lock.UnlockRequest;
import io.quorate.api.lock.UnlockResponse;
import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvError;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.Reply;
import io.quorate.server.base.rpc.RequestKeys;
import io.quorate.server.base.rpc.RequestMapper;
import io.quorate.server.base.rpc.ResponseMapper;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.Audit;
import io.quorate.server.call.Effect;
import io.quorate.server.call.KeyspaceSelector;
import io.quorate.server.call.Reach;
import io.quorate.server.call.Repeat;
import io.quorate.server.call.audit.WriteFields;
import io.quorate.server.call.guard.RequiredAccess;
import io.quorate.server.keyspace.Keyspace;
import java.util.List;
import java.util.function.Function;

/// etcd's `Lock` service.
final class LockService {
  private LockService() {}

  /// @param queues the queues of a keyspace
  static List<ApiMethod<?, ?>> methods(
      KeyspaceSelector selector, Function<Keyspace, LockQueue> queues) {
    return List.of(
        new ApiMethod<>(
            LockGrpc.getLockMethod(),
            Reach.KEYSPACE,
            (lock, keyspace) -> RequiredAccess.entering(lock.getName(), lock.getLease(), keyspace),
            (lock, _) -> Effect.WAIT.on(RequestKeys.below(lock.getName())),
            lock -> LockQueue.repeat(lock.getLease()),
            Audit.keys((lock, keyspace, _) ->
                WriteFields.ofKey(lock.getName(), lock.getLease(), keyspace)),
            List.of("lock/lock"),
            selector.atReplica((keyspace, request, reply) ->
                lock(keyspace, queues.apply(keyspace), request, reply))),
        new ApiMethod<>(
            LockGrpc.getUnlockMethod(),
            Reach.KEYSPACE,
            (unlock, keyspace) -> RequiredAccess.writing(unlock.getKey(), keyspace),
            (unlock, _) -> Effect.FREE.on(RequestKeys.single(unlock.getKey())),
            _ -> Repeat.NEVER,
            Audit.keys((unlock, keyspace, _) -> WriteFields.ofKey(unlock.getKey(), 0, keyspace)),
            List.of("lock/unlock"),
            selector.atReplica(LockService::unlock)));
  }

  private static void lock(
      Keyspace keyspace, LockQueue queue, LockRequest request, Reply<LockResponse> reply) {
    queue.enter(
        RequestMapper.bytes(request.getName()),
        request.getLease(),
        Bytes.EMPTY,
        reply,
        place ->
            reply.answer(
                LockResponse.newBuilder()
                    .setHeader(keyspace.header(place.revision()))
                    .setKey(ResponseMapper.bytes(place.key()))
                    .build()));
  }

  private static void unlock(
      Keyspace keyspace, UnlockRequest request, Reply<UnlockResponse> reply) {
    if (request.getKey().isEmpty()) {
      reply.fail(Errors.of(KvError.EMPTY_KEY));
      return;
    }
    keyspace
        .requests()
        .write(
            new Command.DeleteRange(RequestMapper.bytes(request.getKey())),
            reply,
            response ->
                reply.answer(
                    UnlockResponse.newBuilder()
                        .setHeader(keyspace.header(response.revision()))
                        .build()));
  }
}

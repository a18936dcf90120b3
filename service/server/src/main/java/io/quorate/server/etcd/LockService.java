package io.quorate.server.etcd;

import io.quorate.api.lock.LockGrpc;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.lock.LockResponse;
import io.quorate.api.lock.UnlockRequest;
import io.quorate.api.lock.UnlockResponse;
import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvError;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.metadata.KeyspaceSelector;
import io.quorate.server.rpc.ApiMethod;
import io.quorate.server.rpc.Errors;
import io.quorate.server.rpc.Reply;
import io.quorate.server.rpc.RequestMapper;
import io.quorate.server.rpc.ResponseMapper;
import java.util.List;
import java.util.function.Function;

/// etcd's `Lock` service.
final class LockService {
  private LockService() {}

  /// @param queues the queues of a keyspace
  static List<ApiMethod> methods(KeyspaceSelector selector, Function<Keyspace, LockQueue> queues) {
    return List.of(
        selector.method(
            LockGrpc.getLockMethod(),
            Function.identity(),
            (keyspace, request, reply) -> lock(keyspace, queues.apply(keyspace), request, reply)),
        selector.method(LockGrpc.getUnlockMethod(), Function.identity(), LockService::unlock));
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

package io.quorate.server.metadata;

import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/// Selects the keyspace for all calls to one address. It runs before [KeyspaceMetadata], so a call
/// can still name another one.
public record AddressKeyspace(String name) implements ServerInterceptor {
  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    return Contexts.interceptCall(KeyspaceSelector.context(name), call, headers, next);
  }
}

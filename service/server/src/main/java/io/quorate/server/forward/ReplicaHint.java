package io.quorate.server.forward;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.quorate.server.metadata.CallScope;
import io.quorate.server.metadata.KeyspaceSelector;
import java.util.List;

/// Tells the client of a forwarded call where it finds a replica. The header `quorate-replica` has
/// the id of the cluster in hexadecimal digits, and the client URLs of a member, separated by
/// spaces. Only calls that name their keyspace in the metadata get it, since only those mean the
/// same at another address.
public record ReplicaHint(KeyspaceRoutes routes, long clusterId) implements ServerInterceptor {
  private static final Metadata.Key<String> KEYSPACE =
      Metadata.Key.of(KeyspaceSelector.NAME, Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> REPLICA =
      Metadata.Key.of("quorate-replica", Metadata.ASCII_STRING_MARSHALLER);

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    String name = headers.get(KEYSPACE);
    if (name == null
        || routes.isLocal(name)
        || CallScope.current().address().isPresent()
        || CallScope.current().refusal(name).isPresent()) {
      return next.startCall(call, headers);
    }
    return next.startCall(
        new SimpleForwardingServerCall<>(call) {
          @Override
          public void sendHeaders(Metadata first) {
            List<String> urls = routes.clientUrls(name);
            if (!urls.isEmpty()) {
              first.put(REPLICA, Long.toHexString(clusterId) + " " + String.join(" ", urls));
            }
            super.sendHeaders(first);
          }
        },
        headers);
  }
}

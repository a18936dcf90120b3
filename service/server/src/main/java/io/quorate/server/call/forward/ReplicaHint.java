package io.quorate.server.call.forward;

import io.grpc.Metadata;
import io.quorate.server.call.CallScope;
import java.util.List;

/// Tells the client of a forwarded call where it finds a replica. The header `quorate-replica` has
/// the id of the cluster in hexadecimal digits, and the client URLs of a member, separated by
/// spaces. Only calls that name their keyspace in the metadata get it, since only those mean the
/// same at another address.
public record ReplicaHint(KeyspaceRoutes routes, long clusterId) {
  private static final Metadata.Key<String> REPLICA =
      Metadata.Key.of("quorate-replica", Metadata.ASCII_STRING_MARSHALLER);

  /// @param name the keyspace that the call names
  public void addTo(Metadata headers, String name, CallScope scope) {
    if (!routes.isLocal(name) && scope.address().isEmpty() && scope.refusal(name).isEmpty()) {
      List<String> urls = routes.clientUrls(name);
      if (!urls.isEmpty()) {
        headers.put(REPLICA, Long.toHexString(clusterId) + " " + String.join(" ", urls));
      }
    }
  }
}

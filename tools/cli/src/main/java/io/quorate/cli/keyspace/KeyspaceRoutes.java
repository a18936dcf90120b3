package io.quorate.cli.keyspace;

import io.quorate.cli.JsonRoutes;
import io.quorate.cli.route.Route;
import io.quorate.client.EtcdClient;

/// The keyspaces of a cluster, for the web console.
public final class KeyspaceRoutes {
  private KeyspaceRoutes() {}

  public static Route list(EtcdClient cluster) {
    return JsonRoutes.get(
        "/api/keyspaces",
        _ -> cluster.keyspaceAdmin().listInfos().stream().map(KeyspaceReport::new).toList());
  }
}

package io.quorate.jta.cluster;

import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Clients send their requests to the first endpoint. If that is the leader's, a decision does not
/// pass a follower on its way.
public final class LeaderFirst {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private LeaderFirst() {}

  /// Moves the endpoint of the leader to the front. Without a leader, the order stays.
  public static List<Endpoint> order(List<Endpoint> endpoints) {
    if (endpoints.size() < 2) {
      return endpoints;
    }
    for (Endpoint endpoint : endpoints) {
      if (leads(endpoint)) {
        List<Endpoint> ordered = new ArrayList<>(endpoints);
        ordered.remove(endpoint);
        ordered.add(0, endpoint);
        return ordered;
      }
    }
    return endpoints;
  }

  private static boolean leads(Endpoint endpoint) {
    try (EtcdClient client = EtcdClient.of(endpoint, TIMEOUT)) {
      return client.status().leads();
    } catch (EtcdException e) {
      // It may be down, or may not tell.
      return false;
    }
  }
}

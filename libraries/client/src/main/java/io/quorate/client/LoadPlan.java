package io.quorate.client;

import static org.apiguardian.api.API.Status.DEPRECATED;

import java.time.Duration;
import java.util.List;
import org.apiguardian.api.API;

/// A load for a cluster.
///
/// @param endpoints of the nodes; connections are spread over them
/// @param connections 1 or more
/// @param clients each has one request outstanding; they are spread over the connections, so there
///   are at least as many
/// @param fill write every key once before anything else, so that reads find something
/// @param warmUp requests before the measured ones
/// @param requestTimeout after which a request is cancelled and counted as an error
/// @param eventLoops the number of threads
/// @param seed for random keys
@API(status = DEPRECATED)
public record LoadPlan(
    List<Endpoint> endpoints,
    int connections,
    int clients,
    Operation operation,
    KeyPlan keys,
    boolean fill,
    long warmUp,
    Amount amount,
    Duration requestTimeout,
    int eventLoops,
    long seed) {
  public LoadPlan {
    endpoints = List.copyOf(endpoints);
    if (endpoints.isEmpty()) {
      throw new IllegalArgumentException("a load needs an endpoint");
    }
    if (connections < 1) {
      throw new IllegalArgumentException(connections + " connections: it needs one at least");
    }
    if (clients < connections) {
      throw new IllegalArgumentException(
          clients + " clients leave some of the " + connections + " connections without one");
    }
    if (warmUp < 0) {
      throw new IllegalArgumentException(warmUp + " warm-up requests: the number is negative");
    }
    if (requestTimeout.isNegative() || requestTimeout.isZero()) {
      throw new IllegalArgumentException("request timeout " + requestTimeout + " is not positive");
    }
    if (eventLoops < 1) {
      throw new IllegalArgumentException(eventLoops + " event loops: it needs one at least");
    }
    if (operation instanceof Operation.Txn txn && keys.space() < txn.puts()) {
      throw new IllegalArgumentException(
          "a txn puts " + txn.puts() + " different keys, but the key space has " + keys.space());
    }
    if (operation instanceof Operation.Range range && keys.space() < range.keys()) {
      throw new IllegalArgumentException(
          "a request reads " + range.keys() + " keys, but the key space has " + keys.space());
    }
  }
}

package io.quorate.jta;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.client.Endpoint;
import java.time.Duration;
import java.util.List;
import org.apiguardian.api.API;

/// How transactions work. Immutable: each `with` method returns another instance.
///
/// @param endpoints the nodes of the cluster with the decision log
/// @param timeout a transaction that takes longer is rolled back, unless
///   [jakarta.transaction.UserTransaction#setTransactionTimeout] says otherwise
/// @param commitTimeout how long a commit waits for the cluster, and for databases that fail
/// @param takeover after this time other instances finish the transactions of one that has crashed
/// @param connections how many connections each data source has at most. A transaction keeps its
///   connections until it ends
/// @param awaitsDatabases whether a commit returns only when all databases show it. Otherwise it
///   returns when the decision is durable
@API(status = STABLE)
public record TransactionSettings(
    List<Endpoint> endpoints,
    Duration timeout,
    Duration commitTimeout,
    Duration takeover,
    int connections,
    boolean awaitsDatabases) {
  public TransactionSettings {
    endpoints = List.copyOf(endpoints);
    if (connections < 1) {
      throw new IllegalArgumentException("a data source needs a connection, not " + connections);
    }
  }

  /// The default settings.
  ///
  /// @param endpoints as [Endpoint#parseList] reads them, such as `10.0.0.1:2379,10.0.0.2:2379`
  public static TransactionSettings of(String endpoints) {
    return of(Endpoint.parseList(endpoints));
  }

  /// The default settings.
  public static TransactionSettings of(List<Endpoint> endpoints) {
    return new TransactionSettings(
        endpoints, Duration.ofMinutes(1), Duration.ofSeconds(20), Duration.ofSeconds(10), 32, true);
  }

  public TransactionSettings withTimeout(Duration other) {
    return new TransactionSettings(
        endpoints, other, commitTimeout, takeover, connections, awaitsDatabases);
  }

  public TransactionSettings withCommitTimeout(Duration other) {
    return new TransactionSettings(
        endpoints, timeout, other, takeover, connections, awaitsDatabases);
  }

  public TransactionSettings withTakeover(Duration other) {
    return new TransactionSettings(
        endpoints, timeout, commitTimeout, other, connections, awaitsDatabases);
  }

  public TransactionSettings withConnections(int other) {
    return new TransactionSettings(
        endpoints, timeout, commitTimeout, takeover, other, awaitsDatabases);
  }

  /// A commit returns when the decision is durable. Databases may show it a moment later.
  public TransactionSettings withoutAwaitingDatabases() {
    return new TransactionSettings(endpoints, timeout, commitTimeout, takeover, connections, false);
  }
}

package io.quorate.jta;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.client.Endpoint;
import io.quorate.jta.commit.Application;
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
/// @param application the name that all instances with the same databases share; empty for none
/// @param retention how long the log remembers that a finished transaction was committed. It must
///   exceed the lag of each standby that may be promoted
@API(status = STABLE)
public record TransactionSettings(
    List<Endpoint> endpoints,
    Duration timeout,
    Duration commitTimeout,
    Duration takeover,
    int connections,
    boolean awaitsDatabases,
    String application,
    Duration retention) {
  public TransactionSettings {
    var unused = new Application(application);
    if (retention.compareTo(Duration.ofSeconds(1)) < 0) {
      throw new IllegalArgumentException(
          "the retention must be at least a second, not " + retention);
    }
    endpoints = List.copyOf(endpoints);
    if (connections < 1) {
      throw new IllegalArgumentException("a data source needs a connection, not " + connections);
    }
  }

  /// Without the name of an application, and with a retention of an hour.
  public TransactionSettings(
      List<Endpoint> endpoints,
      Duration timeout,
      Duration commitTimeout,
      Duration takeover,
      int connections,
      boolean awaitsDatabases) {
    this(
        endpoints,
        timeout,
        commitTimeout,
        takeover,
        connections,
        awaitsDatabases,
        "",
        Duration.ofHours(1));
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
        endpoints,
        other,
        commitTimeout,
        takeover,
        connections,
        awaitsDatabases,
        application,
        retention);
  }

  public TransactionSettings withCommitTimeout(Duration other) {
    return new TransactionSettings(
        endpoints, timeout, other, takeover, connections, awaitsDatabases, application, retention);
  }

  public TransactionSettings withTakeover(Duration other) {
    return new TransactionSettings(
        endpoints,
        timeout,
        commitTimeout,
        other,
        connections,
        awaitsDatabases,
        application,
        retention);
  }

  public TransactionSettings withConnections(int other) {
    return new TransactionSettings(
        endpoints,
        timeout,
        commitTimeout,
        takeover,
        other,
        awaitsDatabases,
        application,
        retention);
  }

  /// A commit returns when the decision is durable. Databases may show it a moment later.
  public TransactionSettings withoutAwaitingDatabases() {
    return new TransactionSettings(
        endpoints, timeout, commitTimeout, takeover, connections, false, application, retention);
  }

  /// Keeps the names of this application's data sources apart from those of others in the cluster.
  ///
  /// @param name up to 40 letters, digits, `_`, `.` and `-`
  public TransactionSettings withApplication(String name) {
    return new TransactionSettings(
        endpoints, timeout, commitTimeout, takeover, connections, awaitsDatabases, name, retention);
  }

  public TransactionSettings withRetention(Duration other) {
    return new TransactionSettings(
        endpoints,
        timeout,
        commitTimeout,
        takeover,
        connections,
        awaitsDatabases,
        application,
        other);
  }
}

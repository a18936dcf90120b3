package io.quorate.server.keyspace.hosting;

import io.quorate.runtime.Consistency;
import io.quorate.runtime.Group;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.server.base.metrics.MetricSource;
import io.quorate.server.base.metrics.MetricsText;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.server.keyspace.request.KeyspaceRequests;
import io.quorate.server.keyspace.status.ReplicaMetrics;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/// The default keyspace, as etcd's pages and metrics show it. A restore gives it another group, so
/// each method looks it up. While this server does not host it, the cluster state stands in.
/// Thread-safe.
public record DefaultKeyspace(Keyspaces keyspaces, Group<?, ?> cluster, Duration electionTimeout)
    implements MetricSource {
  private Group<?, ?> group() {
    return keyspaces.findDefault().<Group<?, ?>>map(found -> found.keys().group()).orElse(cluster);
  }

  public ReplicaStatus status() {
    return group().status();
  }

  public boolean knowsLeader() {
    return status().engine().leader().isPresent();
  }

  /// Whether it is as old as the cluster, and this server has no entry of it yet.
  public boolean isUnused() {
    return keyspaces
        .findDefault()
        .filter(found -> found.entry().isInitial() && found.status().engine().lastIndex() == 0)
        .isPresent();
  }

  /// Tries to read. A serializable probe passes during a restore, since it may decide on a restart.
  public void probe(Consistency consistency, Consumer<Optional<String>> failure) {
    if (consistency.equals(Consistency.SERIALIZABLE)
        || keyspaces.findDefault().filter(Keyspace::isOpen).isPresent()) {
      KeyspaceRequests.probe(group(), consistency, failure);
    } else {
      failure.accept(Optional.of("keyspace default is being restored"));
    }
  }

  @Override
  public void writeTo(MetricsText text) {
    keyspaces
        .findDefault()
        .ifPresent(found -> {
          found.etcdMetrics().writeTo(text);
          new ReplicaMetrics(found, electionTimeout).writeTo(text);
        });
  }
}

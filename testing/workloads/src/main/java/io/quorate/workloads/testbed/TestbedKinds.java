package io.quorate.workloads.testbed;

import io.quorate.workloads.WorkloadKind;
import java.time.Duration;
import java.util.function.Supplier;

/// The workloads of a testbed, by name.
public record TestbedKinds(Testbed testbed) {
  /// Sessions and transactions on the same keys.
  public WorkloadKind sharedKeys() {
    return new WorkloadKind(
        "shared-keys", setup -> new SharedKeys(setup, testbed).withTransactions());
  }

  /// Sessions, and transactions whose keyspace is replaced between their read and their commit.
  public WorkloadKind replacedKeyspaces() {
    return new WorkloadKind(
        "replaced-keyspaces", setup -> new SharedKeys(setup, testbed).withCommitsInNextKeyspace());
  }

  /// As [#sharedKeys], and some transactions commit after the cluster was wiped or restored.
  public WorkloadKind replacedClusters() {
    return new WorkloadKind(
        "replaced-clusters",
        setup -> new SharedKeys(setup, testbed).withTransactions().withCommitsInNextCluster());
  }

  public WorkloadKind keyspaceChurn() {
    return new WorkloadKind("keyspace-churn", setup -> new KeyspaceChurn(setup, testbed));
  }

  public WorkloadKind reusedName() {
    return new WorkloadKind("reused-name", setup -> new ReusedName(setup, testbed));
  }

  public WorkloadKind oldSessions() {
    return new WorkloadKind("old-sessions", setup -> new OldSessions(setup, testbed));
  }

  public WorkloadKind readLevels() {
    return new WorkloadKind("read-levels", setup -> new ReadLevels(setup, testbed));
  }

  public WorkloadKind lockCalls(int clients) {
    return new WorkloadKind("lock-calls", setup -> new LockCalls(setup, testbed, clients));
  }

  public WorkloadKind timedRequests() {
    return new WorkloadKind("timed-requests", setup -> new TimedRequests(setup, testbed));
  }

  /// @param values creates the values to write
  public WorkloadKind storedValues(Supplier<String> values) {
    return new WorkloadKind("stored-values", setup -> new StoredValues(setup, testbed, values));
  }

  /// @param catchUpMax the time that watchers have for the last changes
  public WorkloadKind watchesOfDefault(Duration catchUpMax) {
    return watches(TestbedWorkload.DEFAULT_KEYSPACE, 2, catchUpMax);
  }

  /// As [#watchesOfDefault], in the keyspace of [#keyspaceChurn].
  public WorkloadKind watchesOfChurn(Duration catchUpMax) {
    return watches(KeyspaceChurn.KEYSPACE, 3, catchUpMax);
  }

  private WorkloadKind watches(String keyspace, int watchers, Duration catchUpMax) {
    return new WorkloadKind(
        "keyspace-watches",
        setup -> new KeyspaceWatches(setup, testbed, keyspace, watchers, catchUpMax));
  }
}

package io.quorate.verify;

import io.quorate.client.Endpoint;
import io.quorate.workloads.Setup;
import io.quorate.workloads.WorkloadKind;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/// The workloads of `--workloads`: those of the library, and two of ZooKeeper's protocol.
final class WorkloadNames {
  private static final String TREE_WRITES = "zk-writes";
  private static final String TREE_READS = "zk-reads";

  private static final List<WorkloadKind> OTHERS =
      List.of(WorkloadKind.UNFENCED_LOCKS, WorkloadKind.COMPACTIONS);

  static final List<String> DEFAULT =
      Stream.concat(
              WorkloadKind.USUAL.stream().map(WorkloadKind::name),
              Stream.of(TREE_WRITES, TREE_READS))
          .toList();

  static final List<String> ALL =
      Stream.concat(DEFAULT.stream(), OTHERS.stream().map(WorkloadKind::name)).toList();

  private WorkloadNames() {}

  /// Whether the clients of a workload speak ZooKeeper's protocol.
  static boolean isOfTree(String name) {
    return name.equals(TREE_WRITES) || name.equals(TREE_READS);
  }

  /// etcd has only one.
  static boolean needsKeyspaces(String name) {
    return name.equals(WorkloadKind.TRANSACTIONS.name())
        || name.equals(WorkloadKind.TRANSFERS.name());
  }

  /// @param treePorts where clients of ZooKeeper's protocol reach each node
  static WorkloadKind kind(String name, Map<Endpoint, Endpoint> treePorts) {
    Function<Setup, TreeClients> clients =
        setup -> new TreeClients(treePorts, "/%s-%s".formatted(setup.id(), name));
    return switch (name) {
      case TREE_WRITES ->
          new WorkloadKind(name, setup -> new TreeWrites(clients.apply(setup), setup.newHistory()));
      case TREE_READS ->
          new WorkloadKind(name, setup -> new TreeReads(clients.apply(setup), setup.newHistory()));
      default ->
          Stream.concat(WorkloadKind.USUAL.stream(), OTHERS.stream())
              .filter(kind -> kind.name().equals(name))
              .findFirst()
              .orElseThrow();
    };
  }
}

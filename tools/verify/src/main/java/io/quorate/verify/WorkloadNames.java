package io.quorate.verify;

import io.quorate.client.Endpoint;
import io.quorate.workloads.WorkloadKind;
import io.quorate.workloads.znodes.ZnodeKind;
import io.quorate.workloads.znodes.ZnodePorts;
import io.quorate.zookeeper.client.ZooKeeperClient;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// The workloads of `--workloads`.
final class WorkloadNames {

  private static final List<WorkloadKind> OTHERS =
      List.of(WorkloadKind.UNFENCED_LOCKS, WorkloadKind.COMPACTIONS);

  static final List<String> DEFAULT =
      Stream.concat(
              WorkloadKind.USUAL.stream().map(WorkloadKind::name),
              Stream.of(ZnodeKind.WRITES.word(), ZnodeKind.READS.word()))
          .toList();

  static final List<String> ALL = kinds(Map.of()).map(WorkloadKind::name).toList();

  private WorkloadNames() {}

  /// Whether the clients of a workload speak ZooKeeper's protocol.
  static boolean isOfTree(String name) {
    return Stream.of(ZnodeKind.values()).anyMatch(kind -> kind.word().equals(name));
  }

  /// etcd has only one.
  static boolean needsKeyspaces(String name) {
    return name.equals(WorkloadKind.TRANSACTIONS.name())
        || name.equals(WorkloadKind.TRANSFERS.name());
  }

  /// @param treePorts where clients of ZooKeeper's protocol reach each node
  static WorkloadKind kind(String name, Map<Endpoint, Endpoint> treePorts) {
    return kinds(treePorts).filter(kind -> kind.name().equals(name)).findFirst().orElseThrow();
  }

  private static Stream<WorkloadKind> kinds(Map<Endpoint, Endpoint> treePorts) {
    ZnodePorts ports =
        (server, timeout) ->
            ZooKeeperClient.connect(Objects.requireNonNull(treePorts.get(server)), timeout);
    List<WorkloadKind> ofTree = Stream.of(ZnodeKind.values()).map(kind -> kind.at(ports)).toList();
    return Stream.of(WorkloadKind.USUAL, ofTree, OTHERS).flatMap(List::stream);
  }
}

package io.quorate.verify;

import io.quorate.bytes.Bytes;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.testkit.CheckFailedException;
import io.quorate.testkit.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/// The workloads of a trial. They use keys that no other client has, and delete them in the end.
final class Workloads implements AutoCloseable {
  /// Needs several keyspaces, which etcd does not have.
  static final String TRANSACTIONS = "transactions";

  static final String TREE_WRITES = "zk-writes";
  private static final String TREE_READS = "zk-reads";
  static final String COMPACTIONS = "compactions";
  private static final String UNFENCED = "unfenced-locks";

  static final List<String> DEFAULT =
      List.of(
          "registers",
          "sets",
          "queues",
          "appends",
          TRANSACTIONS,
          "locks",
          "elections",
          "leases",
          "watches",
          "causal-reads",
          "sequential-reads",
          TREE_WRITES,
          TREE_READS);

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final String prefix = "quorate-verify-%s/".formatted(UUID.randomUUID());
  private final List<EtcdClient> connections = new ArrayList<>();
  private final List<Workload> list = new ArrayList<>();

  private final Map<Endpoint, Endpoint> treePorts;

  private Workloads(Map<Endpoint, Endpoint> treePorts) {
    this.treePorts = treePorts;
  }

  /// With one that promises more than locks can do, and one that discards what others watch.
  static String[] names() {
    return Stream.concat(DEFAULT.stream(), Stream.of(UNFENCED, COMPACTIONS)).toArray(String[]::new);
  }

  /// Whether the clients of a workload speak ZooKeeper's protocol.
  static boolean isOfTree(String name) {
    return name.equals(TREE_WRITES) || name.equals(TREE_READS);
  }

  /// @param folder where histories are written
  /// @param treePorts where clients of ZooKeeper's protocol reach each node, if they do
  static Workloads start(
      List<String> names,
      Path folder,
      List<Endpoint> nodes,
      Map<Endpoint, Endpoint> treePorts,
      Clock clock) {
    Workloads all = new Workloads(treePorts);
    if (!names.stream().allMatch(Workloads::isOfTree)) {
      nodes.forEach(node -> all.connections.add(EtcdClient.of(node, TIMEOUT)));
    }
    for (String name : names) {
      all.list.add(
          LocalCluster.await(name + " to begin", () -> all.tryToCreate(name, folder, clock)));
    }
    return all;
  }

  private Optional<Workload> tryToCreate(String name, Path folder, Clock clock) {
    try {
      return Optional.of(create(name, folder, clock));
    } catch (EtcdException e) {
      if (e.failure().code().equals("UNIMPLEMENTED")) {
        throw new CheckFailedException(
            "the servers lack what %s need; name others in --workloads: %s"
                .formatted(name, e.getMessage()));
      }
      return Optional.empty();
    } catch (TreeClients.NoAnswerException _) {
      return Optional.empty();
    }
  }

  private Workload create(String name, Path folder, Clock clock) {
    String keys = prefix + name + "/";
    return switch (name) {
      case "watches" -> new Watches(keys, connections);
      case "leases" -> new Leases(keys, connections);
      case COMPACTIONS -> new Compactions(keys);
      case "elections" -> new Elections(keys);
      default -> {
        HistoryWriter history = new HistoryWriter(folder.resolve(name + ".jsonl"), clock);
        yield switch (name) {
          case "registers" -> new Registers(keys, history);
          case "sets" -> new Sets(keys, connections, history);
          case "appends" -> new Appends(keys, history);
          case "queues" -> new Queues(keys, history);
          case TRANSACTIONS ->
              new KeyspaceTransactions(prefix.replace("/", ""), connections.getFirst(), history);
          case TREE_WRITES -> new TreeWrites(treeClients(name), history);
          case TREE_READS -> new TreeReads(treeClients(name), history);
          case "causal-reads" ->
              new SessionReads(
                  name,
                  "monotonic-reads+read-your-writes:kv",
                  ReadLevel.CAUSAL,
                  keys,
                  connections,
                  history);
          case "sequential-reads" ->
              new SessionReads(
                  name, "sequential:kv", ReadLevel.SEQUENTIAL, keys, connections, history);
          case "locks" -> new Locks(keys, true, history);
          case UNFENCED -> new Locks(keys, false, history);
          default -> throw new IllegalArgumentException(name);
        };
      }
    };
  }

  private TreeClients treeClients(String name) {
    return new TreeClients(treePorts, "/%s-%s".formatted(prefix.replace("/", ""), name));
  }

  List<Workload> list() {
    return list;
  }

  /// Deletes the keys, if a node answers.
  @Override
  public void close() {
    list.forEach(Workload::close);
    for (EtcdClient each : connections) {
      if (each.deletePrefix(Bytes.utf8(prefix)) instanceof Outcome.Done<?>) {
        break;
      }
    }
    connections.forEach(EtcdClient::close);
  }
}

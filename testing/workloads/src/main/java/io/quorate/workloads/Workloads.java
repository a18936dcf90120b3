package io.quorate.workloads;

import io.quorate.bytes.Bytes;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.Outcome;
import io.quorate.testkit.CheckFailedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The workloads of a trial. They use keys that no other client has, and delete them in the end.
public final class Workloads implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration START_MAX = Duration.ofMinutes(2);
  private static final int RETRY_MILLIS = 100;

  private final String id;
  private final List<Endpoint> nodes;
  private final ClientProcess process;
  private final Clock clock;
  private final Optional<Path> folder;
  private final List<EtcdClient> connections;
  private final EtcdClient cluster;
  private final List<Workload> list = new ArrayList<>();

  /// @param id begins the names of keys and keyspaces; no other trial has it
  /// @param folder where histories are written; without one they stay in memory
  public Workloads(
      String id, List<Endpoint> nodes, ClientProcess process, Clock clock, Optional<Path> folder) {
    this.id = id;
    this.nodes = nodes;
    this.process = process;
    this.clock = clock;
    this.folder = folder;
    this.connections =
        nodes.stream().map(node -> process.environment().client(List.of(node), TIMEOUT)).toList();
    this.cluster = process.environment().client(nodes, TIMEOUT);
  }

  /// Creates a workload as soon as the cluster answers.
  ///
  /// @throws CheckFailedException if it does not, or lacks what the workload needs
  public void add(WorkloadKind kind) {
    Setup setup = new Setup(kind.name(), id, connections, cluster, process, clock, folder);
    int before = list.size();
    setup.await(START_MAX, RETRY_MILLIS, () -> tryToAdd(kind, setup));
    if (list.size() == before) {
      throw new CheckFailedException(
          "the cluster does not answer, so %s cannot begin".formatted(kind.name()));
    }
  }

  private boolean tryToAdd(WorkloadKind kind, Setup setup) {
    try {
      return list.add(kind.create().apply(setup));
    } catch (EtcdException e) {
      if (e.failure().code().equals("UNIMPLEMENTED")) {
        throw new CheckFailedException(
            "the servers lack what %s need; name others in --workloads: %s"
                .formatted(kind.name(), e.getMessage()));
      }
      return false;
    } catch (NoAnswerException _) {
      return false;
    }
  }

  public List<Workload> list() {
    return list;
  }

  /// Starts the clients of each workload.
  ///
  /// @param pauseMillisMax between the steps of a client, at least 2
  public ClientThreads startClients(long seed, int pauseMillisMax) {
    ClientThreads clients = new ClientThreads(process, pauseMillisMax);
    for (int i = 0; i < list.size(); i++) {
      clients.start(list.get(i), nodes, seed + 1000L * i);
    }
    return clients;
  }

  /// Deletes the keys, if a node answers.
  public void deleteKeys() {
    for (EtcdClient each : connections) {
      if (each.deletePrefix(Bytes.utf8(id + "/")) instanceof Outcome.Done<?>) {
        break;
      }
    }
  }

  @Override
  public void close() {
    list.forEach(Workload::close);
    connections.forEach(EtcdClient::close);
    cluster.close();
  }
}

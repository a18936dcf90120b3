package io.quorate.simulator.server;

import io.quorate.api.etcd.HashKVRequest;
import io.quorate.api.etcd.HashKVResponse;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.transaction.ListRequest;
import io.quorate.api.transaction.TransactionsGrpc;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.Found;
import io.quorate.client.Keyspace;
import io.quorate.client.ReadLevel;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Group;
import io.quorate.runtime.Outcome;
import io.quorate.runtime.StateMachine;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.simulator.world.ReplicatedGroup;
import io.quorate.simulator.world.Rule;
import io.quorate.wal.snapshot.DamagedSnapshotException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

/// Checks that the servers recover when all faults have ended.
final class RecoveryChecks {
  private static final Rule MEMBERS = new Rule("ServersAreMembers");

  /// Several times the timeout of a session.
  private static final Duration SESSIONS_END = Duration.ofSeconds(15);

  private static final Rule SAME = new Rule("ServersHaveTheSameValues");

  /// A server that has asked the others in vain asks them again after a minute at most.
  private static final Duration REPAIR = Duration.ofMinutes(3);

  private static final long RETRY_MILLIS_MAX = 100;

  private final ServerWorld world;
  private final Duration soon;
  private final Duration transactionsEnd;

  RecoveryChecks(ServerWorld world, Duration soon, Duration transactionsEnd) {
    this.world = world;
    this.soon = soon;
    this.transactionsEnd = transactionsEnd;
  }

  void check() {
    until(
        "NoTransactionIsLeft",
        transactionsEnd,
        world.running(),
        client -> client.call(TransactionsGrpc.getListMethod(), ListRequest.getDefaultInstance()),
        left -> left.getTransactionsCount() == 0 && left.getSilentCount() == 0);
    catchUp();
    dropInterruptedRestores();
    serve();
    catchUp();
    List<Long> members = askAll("AllServersServe", soon, MembershipOperator::memberIds).getLast();
    MEMBERS.require(
        members.equals(world.nodes().stream().map(machine -> machine.id().value()).toList()),
        "the members are %s",
        members);
    world.world().await("ReplicasConverge", soon, this::isEverywhereTheSame);
  }

  void catchUp() {
    world
        .world()
        .await(
            "ReplicasCatchUp",
            soon,
            () ->
                world.groups().stream()
                    .allMatch(group -> group.isConvergedAt(world.holders(group))));
  }

  /// Every server can read all values and the complete history, and all have the same.
  void checkFiles() {
    catchUp();
    List<Found> keys =
        askAll(
            "ValuesAreReadable",
            REPAIR,
            client -> client.getPrefix(Bytes.EMPTY, ReadLevel.SERIALIZABLE));
    List<List<Long>> hashes = askAll("HistoryIsReadable", REPAIR, RecoveryChecks::hashAndRevision);
    SAME.require(keys.size() == 1 && hashes.size() == 1, "hashes %s, keys %s", hashes, keys);
  }

  private static List<Long> hashAndRevision(EtcdClient client) {
    HashKVResponse response =
        client.call(MaintenanceGrpc.getHashKVMethod(), HashKVRequest.getDefaultInstance());
    return List.of((long) response.getHash(), response.getHashRevision());
  }

  /// Writes a key through one server.
  void put(String key, String value) {
    askOne(
        "AllServersServe", client -> client.put(Bytes.utf8(key), Bytes.utf8(value)).orElseThrow());
  }

  /// All of ZooKeeper's clients get a session, and keep it from then on. All nodes of ended
  /// sessions are gone.
  ///
  /// @param hasResponses a workload without responses would not be judged
  void checkZnodes(List<LibraryWorkloads> sessions, BooleanSupplier hasResponses) {
    catchUp();
    Duration atMost = soon.plus(SESSIONS_END.multipliedBy(2));
    world
        .world()
        .await("ClientsAreServed", atMost, () -> sessions.isEmpty() || hasResponses.getAsBoolean());
    sessions.forEach(LibraryWorkloads::stop);
    world
        .world()
        .await(
            "ClientsAreServed",
            atMost,
            () -> sessions.stream().allMatch(LibraryWorkloads::isJudged));
    world.world().await("ReplicasConverge", soon, this::isEverywhereTheSame);
  }

  /// A keyspace whose restore was interrupted refuses clients, and its error advises this.
  private void dropInterruptedRestores() {
    for (KeyspaceEntry entry :
        world.running().getFirst().core().clusterState().catalogue().entries()) {
      if (entry.isRestoring()) {
        askOne(
            "KeyspacesCanBeDropped",
            client -> {
              if (client.keyspaces().stream().map(Keyspace::name).anyMatch(entry.name()::equals)) {
                client.dropKeyspace(entry.name());
              }
              return true;
            });
      }
    }
  }

  /// Writes to each keyspace through each server, and creates and drops a keyspace.
  private void serve() {
    List<String> keyspaces =
        askAll("AllServersServe", soon, EtcdClient::keyspaces).stream()
            .flatMap(List::stream)
            .map(Keyspace::name)
            .filter(name -> !name.equals(KeyspaceEntry.OF_TREES))
            .distinct()
            .toList();
    for (String keyspace : keyspaces) {
      askAll(
          "AllServersServe",
          soon,
          client ->
              client.inKeyspace(keyspace).put(Bytes.utf8("served"), Bytes.EMPTY).orElseThrow());
    }
    askOne("KeyspacesCanBeCreated", client -> client.createKeyspace("last"));
    askOne(
        "KeyspacesCanBeDropped",
        client -> {
          client.dropKeyspace("last");
          return true;
        });
  }

  private <A> void askOne(String rule, Function<EtcdClient, A> request) {
    until(rule, soon, List.of(world.running().getFirst()), request, _ -> true);
  }

  private <A> List<A> askAll(String rule, Duration atMost, Function<EtcdClient, A> request) {
    return until(rule, atMost, world.running(), request, _ -> true);
  }

  /// Repeats a request until each of these servers has responded as expected.
  ///
  /// @return the distinct responses
  private <A> List<A> until(
      String rule,
      Duration atMost,
      List<SimulatedServer> servers,
      Function<EtcdClient, A> request,
      Predicate<A> isExpected) {
    List<String> failures = new ArrayList<>(List.of("no response"));
    List<CompletableFuture<A>> responses =
        servers.stream()
            .map(server ->
                world.begin(server, client -> repeat(client, request, isExpected, failures)))
            .toList();
    world
        .world()
        .await(
            rule,
            atMost,
            () -> responses.stream().allMatch(CompletableFuture::isDone),
            failures::getLast);
    return responses.stream().map(CompletableFuture::join).distinct().toList();
  }

  private <A> A repeat(
      EtcdClient client,
      Function<EtcdClient, A> request,
      Predicate<A> isExpected,
      List<String> failures) {
    Duration begun = world.world().time();
    while (true) {
      try {
        A response = request.apply(client);
        if (isExpected.test(response)) {
          return response;
        }
        failures.add(client.endpoint() + ": " + response);
      } catch (EtcdException e) {
        failures.add(client.endpoint() + ": " + e.failure());
      }
      // A long wait, as for a repair that never ends, gets ever fewer requests.
      long waitedMillis = world.world().time().minus(begun).toMillis();
      world.clientProcess().pauseUpTo(Math.max(RETRY_MILLIS_MAX, waitedMillis / 10));
    }
  }

  // ---- the content of replicas

  /// The last server need not be able to read everything: only those that have left may have intact
  /// copies of its damaged files.
  private boolean isEverywhereTheSame() {
    if (world.running().size() == 1) {
      return true;
    }
    Map<Long, Map<NodeId, Optional<Bytes>>> states = new TreeMap<>();
    for (SimulatedServer server : world.running()) {
      for (Group<?, ?> group : server.core().groups()) {
        states
            .computeIfAbsent(group.number(), _ -> new TreeMap<>())
            .put(server.life().id(), state(world, server, group));
      }
    }
    return states.size() == world.groups().size()
        && world.groups().stream()
            .allMatch(
                group -> isSameAtHolders(group, states.getOrDefault(group.number(), Map.of())));
  }

  private boolean isSameAtHolders(ReplicatedGroup group, Map<NodeId, Optional<Bytes>> states) {
    List<NodeId> holders =
        world.running().stream()
            .map(server -> server.life().id())
            .filter(world.holders(group))
            .toList();
    return holders.equals(List.copyOf(states.keySet()))
        && states.values().stream().distinct().count() == 1
        && states.values().stream().allMatch(Optional::isPresent);
  }

  /// Empty if the replica does not answer, or has damage. The read begins the repair.
  static <S extends StateMachine<R>, R> Optional<Bytes> state(
      SimulatedCluster world, SimulatedServer server, Group<S, R> group) {
    List<Bytes> found = new ArrayList<>();
    group.query(
        Consistency.SERIALIZABLE,
        StateMachine::view,
        outcome -> {
          if (outcome instanceof Outcome.Done<StateMachine.View>(var view, _)) {
            server.life().runAsReader(() -> bytes(view).ifPresent(found::add));
          }
        });
    world.world().advance(Duration.ofMillis(1));
    return found.stream().findFirst();
  }

  private static Optional<Bytes> bytes(StateMachine.View view) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      view.writeTo(out);
    } catch (DamagedSnapshotException _) {
      return Optional.empty(); // an exception would stop the node before its repair
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Optional.of(Bytes.wrap(out.toByteArray()));
  }
}

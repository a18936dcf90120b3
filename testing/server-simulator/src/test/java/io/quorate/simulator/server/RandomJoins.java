package io.quorate.simulator.server;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.KeyspaceOptions;
import io.quorate.client.Outcome;
import io.quorate.client.PlacementOptions;
import io.quorate.client.ReadLevel;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.server.cluster.Member;
import io.quorate.server.cluster.Placement;
import io.quorate.server.start.join.DrawnIdentity;
import io.quorate.simulator.server.AutoCluster.Host;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.ReplicatedGroup;
import io.quorate.simulator.world.Rule;
import io.quorate.simulator.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Wipes, kills, starts and partitions the servers of an [AutoCluster] in any order: while they
/// found their cluster, and while clients write. Then servers try to join that must not.
final class RandomJoins implements AutoCloseable {
  private static final Rule WRITES_SURVIVE = new Rule("AcknowledgedWritesSurvive");
  private static final Rule REMOVED_STAY_OUT = new Rule("RemovedMembersStayOut");
  private static final Rule NEEDS_CERTIFICATE = new Rule("JoiningNeedsACertificate");
  private static final Rule RUNNING_STAY = new Rule("RunningMembersAreNotReplaced");
  private static final Rule OPERATOR_DECIDES = new Rule("LostMajoritiesWait");
  private static final List<String> KEYSPACES = List.of("default", "blue", "red");
  private static final Duration RECOVERY = Duration.ofSeconds(60);
  private static final Duration WATCHED = Duration.ofSeconds(4);
  private static final int WIPES_PER_PHASE = 4;

  private record Write(String keyspace, Bytes key) {}

  private final AutoCluster cluster;
  private final World world;
  private final RandomGenerator random;
  private final List<Host> hosts = new ArrayList<>();
  private final List<Write> acknowledged = new ArrayList<>();
  private final Map<ReplicatedGroup, Engine.Status> newest = new LinkedHashMap<>();
  private int writes;

  private RandomJoins(long seed, EngineName engine) {
    int listed = seed % 3 == 0 ? 5 : 3;
    cluster = new AutoCluster(seed, listed, engine);
    world = cluster.world;
    random = world.newRandom("faults of hosts");
    IntStream.rangeClosed(1, listed).forEach(number -> hosts.add(cluster.add(number, true)));
  }

  /// Throws if the simulation of a seed breaks a rule.
  ///
  /// @return the number of acknowledged writes
  static int simulate(long seed, EngineName engine) {
    try (RandomJoins run = new RandomJoins(seed, engine)) {
      run.found((run.hosts.size() - 1) / 2);
      run.serve();
      FinalRestore.check(run.cluster); // the later phases destroy quorums
      run.refuse();
      run.strandKeyspace();
      run.loseMajority();
      return run.acknowledged.size();
    }
  }

  /// Only the first phase, whose races need many seeds.
  static void simulateFounding(long seed, EngineName engine) {
    try (RandomJoins run = new RandomJoins(seed, engine)) {
      run.found(WIPES_PER_PHASE);
    }
  }

  /// The cluster must form unless most founders lose their disks.
  private void found(int wipesMax) {
    hosts.stream().filter(_ -> random.nextInt(8) > 0).forEach(Host::start);
    injectFaults(random.nextInt(1, 10), 300, wipesMax, _ -> true, () -> {});
    world.advance(Duration.ofSeconds(1));
    world.await(
        "EmptyServersFoundACluster",
        RECOVERY,
        () -> hosts.stream().anyMatch(host -> host.log().isPresent()),
        hosts::toString);
    if (2 * ids().stream().filter(cluster.founderIds()::contains).count() <= hosts.size()) {
      world.advance(WATCHED);
    } else {
      awaitMembers();
    }
  }

  private void serve() {
    newest.clear(); // the hosts may have founded several clusters
    if (random.nextBoolean()) {
      ask(client ->
          client.keyspaceAdmin().configurePlacement(PlacementOptions.NONE.withDefaultReplicas(3)));
    }
    for (String name : KEYSPACES.subList(1, KEYSPACES.size())) {
      ask(client -> client.keyspaceAdmin().create(name, KeyspaceOptions.NONE));
    }
    awaitMembers();
    hosts.add(cluster.add(hosts.size() + 1, true));
    injectFaults(25, 1500, WIPES_PER_PHASE, this::othersAreMajority, this::write);
    awaitMembers();
    world.await(
        "RepairedMembersTurnReady",
        RECOVERY,
        () -> unreadiness().isEmpty(),
        () -> unreadiness().toString());
    for (Write write : List.copyOf(acknowledged)) {
      WRITES_SURVIVE.require(ask(client -> isStored(client, write)), "%s is missing", write);
    }
  }

  private List<String> unreadiness() {
    return cluster.running().stream()
        .flatMap(server -> server.core().unreadiness().stream())
        .toList();
  }

  /// The world sees only the configurations of running replicas, and a newer one may be on a disk.
  private boolean othersAreMajority(Host host) {
    Set<NodeId> others =
        hosts.stream()
            .filter(other -> other != host)
            .flatMap(other -> other.log().stream())
            .map(Machine::id)
            .collect(Collectors.toSet());
    return host.log().map(world::canDecideWithout).orElse(true)
        && newest.values().stream()
            .allMatch(status -> status.configuration().isQuorum(others::contains));
  }

  private void noteConfigurations() {
    for (ReplicatedGroup group : cluster.groups()) {
      group.members().stream()
          .flatMap(member -> member.status().stream())
          .filter(status -> status.configurationIndex() > 0)
          .forEach(status ->
              newest.merge(
                  group,
                  status,
                  BinaryOperator.maxBy(
                      Comparator.comparingLong(Engine.Status::configurationIndex))));
    }
  }

  private static boolean isStored(EtcdClient client, Write write) {
    try {
      return client.inKeyspace(write.keyspace).get(write.key, ReadLevel.LINEARIZABLE).count() == 1;
    } catch (EtcdException e) {
      throw WRITES_SURVIVE.broken("%s cannot be read: %s".formatted(write, e.getMessage()));
    }
  }

  private void injectFaults(
      int count, int pauseMillisMax, int wipesMax, Predicate<Host> mayWipe, Runnable load) {
    for (int step = 0, wipes = 0; step < count; step++) {
      load.run();
      world.advance(Duration.ofMillis(random.nextInt(pauseMillisMax)));
      noteConfigurations();
      Host host = hosts.get(random.nextInt(hosts.size()));
      switch (random.nextInt(10)) {
        case 0 -> host.kill();
        case 1 -> cluster.partition(hosts.stream().filter(_ -> random.nextInt(3) == 0).toList());
        case 2, 3 -> cluster.partition(List.of());
        case 4, 5, 6 -> {
          if (mayWipe.test(host) && wipes++ < wipesMax) {
            host.wipe();
            host.start();
          }
        }
        default -> host.start();
      }
    }
    cluster.partition(List.of());
    hosts.forEach(Host::start);
  }

  private void write() {
    for (SimulatedServer server : cluster.running()) {
      Write write =
          new Write(KEYSPACES.get(random.nextInt(KEYSPACES.size())), Bytes.utf8("k" + writes++));
      var _ =
          cluster
              .begin(server, client -> client.inKeyspace(write.keyspace).put(write.key, write.key))
              .thenAccept(outcome -> {
                if (outcome instanceof Outcome.Done<?>) {
                  acknowledged.add(write);
                }
              });
    }
  }

  private void refuse() {
    Host stranger = cluster.add(hosts.size() + 1, false);
    Host twin = cluster.add(2, true);
    Host removed = hosts.removeLast();
    long id = removed.identity().orElseThrow().id();
    world.await("MembersAreChanged", RECOVERY, () -> ask(client -> tryRemoval(client, id)));
    awaitMembers();
    removed.wipe();
    List.of(stranger, twin, removed).forEach(Host::start);
    world.advance(WATCHED);
    NEEDS_CERTIFICATE.require(stranger.log().isEmpty(), "%s has joined", stranger);
    RUNNING_STAY.require(twin.log().isEmpty(), "%s has joined", twin);
    REMOVED_STAY_OUT.require(removed.log().isEmpty(), "%s has joined", removed);
    List.of(stranger, twin, removed).forEach(Host::kill);
  }

  private static boolean tryRemoval(EtcdClient client, long id) {
    try {
      client.removeMember(id);
      return true;
    } catch (EtcdException e) {
      return e.failure().code().equals("NOT_FOUND");
    }
  }

  /// One of three replicas is down, and another one starts without its disk. The cluster's own
  /// groups keep their majority.
  private void strandKeyspace() {
    Placement placement =
        hosts
            .getFirst()
            .server()
            .orElseThrow()
            .core()
            .clusterState()
            .catalogue()
            .byName()
            .get("blue")
            .placement();
    List<Host> holders =
        hosts.stream().filter(host -> placement.isHeldBy(host.log().orElseThrow().id())).toList();
    if (hosts.size() == 5 && holders.size() == 3) {
      Host empty = holders.getLast();
      holders.get(1).kill();
      empty.wipe();
      empty.start();
      world.advance(WATCHED);
      OPERATOR_DECIDES.require(empty.log().isEmpty(), "%s has replaced itself", empty);
      holders.get(1).start();
      awaitMembers();
    }
  }

  private void loseMajority() {
    List<Host> lost = hosts.subList(1, hosts.size());
    cluster.partition(random.nextBoolean() ? lost : List.of());
    lost.forEach(Host::wipe);
    lost.forEach(Host::start);
    world.advance(WATCHED);
    OPERATOR_DECIDES.require(
        lost.stream().allMatch(host -> host.log().isEmpty()), "the hosts are %s", hosts);
  }

  private Set<Long> ids() {
    return hosts.stream()
        .flatMap(host -> host.identity().stream())
        .map(DrawnIdentity::id)
        .collect(Collectors.toSet());
  }

  /// Waits until the hosts are the members, and each group has at least three of them as voters.
  private void awaitMembers() {
    world.await(
        "ServersJoinByThemselves",
        RECOVERY,
        () ->
            hosts.stream().allMatch(host -> host.server().filter(this::knowsAllHosts).isPresent())
                && cluster.groups().stream().allMatch(this::isRepaired),
        () ->
            "the hosts are %s, and the groups %s"
                .formatted(
                    hosts, cluster.groups().stream().map(RandomJoins::configuration).toList()));
  }

  private boolean knowsAllHosts(SimulatedServer server) {
    List<Member> members = server.core().clusterState().members();
    return members.size() == hosts.size()
        && members.stream().allMatch(member -> member.hasStarted() && ids().contains(member.id()));
  }

  private boolean isRepaired(ReplicatedGroup group) {
    return configuration(group)
        .filter(its ->
            its.voters().size() >= 3
                && its.members().stream().allMatch(node -> ids().contains(node.value())))
        .isPresent();
  }

  private static Optional<Configuration> configuration(ReplicatedGroup group) {
    return group.leader().flatMap(leader -> leader.status()).map(status -> status.configuration());
  }

  private <A> A ask(Function<EtcdClient, A> request) {
    return cluster.await(cluster.begin(hosts.getFirst().server().orElseThrow(), request));
  }

  @Override
  public void close() {
    cluster.close();
  }
}

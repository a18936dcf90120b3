package io.quorate.simulator.server;

import io.quorate.api.finding.CheckStopRequest;
import io.quorate.api.finding.Finding;
import io.quorate.api.finding.FindingsGrpc;
import io.quorate.api.finding.FindingsResponse;
import io.quorate.api.finding.ListFindingsRequest;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyspaceOptions;
import io.quorate.client.Outcome;
import io.quorate.client.PlacementOptions;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.EngineName;
import io.quorate.protocol.NodeId;
import io.quorate.simulator.event.Link;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.ReplicatedGroup;
import io.quorate.simulator.world.Rule;
import io.quorate.simulator.world.Settings;
import io.quorate.simulator.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Four to nine servers in uneven zones lose members, zones and links. After each fault has
/// settled, the findings of every living member are compared with what the simulator knows.

final class RandomOutages implements AutoCloseable {
  private static final Rule NOT_MISSED = new Rule("NoOutageIsMissed");
  private static final Rule TRUE = new Rule("FindingsAreTrue");
  private static final Rule HEALTHY = new Rule("HealthyClustersHaveNoFindings");
  private static final Rule SAFE = new Rule("SafeToStopIsTrue");
  private static final Rule SURVIVED = new Rule("ZoneLossIsSurvived");

  private static final List<String> ZONES = List.of("a", "b", "c");
  private static final Duration SETTLING = Duration.ofSeconds(8);
  private static final int FAULTS = 3;
  private static final long CLUSTER_STATE = 1;
  private static final Bytes KEY = Bytes.utf8("k");

  private final RandomGenerator random;
  private final Map<NodeId, String> zones = new TreeMap<>();
  private final SimulatedCluster cluster;
  private final World world;

  /// The keyspaces by their groups.
  private final Map<Long, String> keyspaces =
      new TreeMap<>(Map.of(SimulatedServer.DEFAULT_GROUP, "default"));

  /// Those before the present fault. Moves are paused meanwhile.
  private final Map<Long, Configuration> voters = new TreeMap<>();

  /// The members that live, in sets that reach each other.
  private List<Set<NodeId>> sides = List.of();

  private RandomOutages(long seed, int members, EngineName engine) {
    random = new SplittableRandom(seed);
    for (int i = 0; i < members; i++) {
      zones.put(
          new NodeId(i + 1),
          ZONES.get(i < ZONES.size() ? i : Math.max(0, random.nextInt(-2, ZONES.size()))));
    }
    cluster =
        new SimulatedCluster(seed, members, members, Settings.ORDINARY.withEngine(engine), false) {
          @Override
          List<String> flags(NodeId server) {
            return List.of("--zone=" + zones.get(server));
          }
        };
    world = cluster.world;
  }

  /// Throws if the simulation of a seed breaks a rule.
  static void simulate(long seed, int members, EngineName engine) {
    try (RandomOutages run = new RandomOutages(seed, members, engine)) {
      run.run();
      FinalRestore.check(run.cluster);
    }
  }

  /// The same for five members, of which the leader of the cluster state and another one are cut
  /// off.
  static void simulateLeaderInMinority(long seed) {
    try (RandomOutages run = new RandomOutages(seed, 5, EngineName.RAFT)) {
      run.cluster.found();
      run.createKeyspaces();
      run.world.advance(Duration.ofMillis(run.random.nextInt(1000)));
      NodeId leader = run.cluster.leader(CLUSTER_STATE).life().machine().id();
      run.separate(new TreeSet<>(List.of(leader, new NodeId(leader.value() % 5 + 1))), false);
      run.world.advance(SETTLING);
      run.world.network().heal();
      run.checkHealthy();
    }
  }

  private void run() {
    cluster.found();
    createKeyspaces();
    checkHealthy();
    for (int fault = 0; fault < FAULTS; fault++) {
      boolean losesZone = fault == 0;
      injectFault(losesZone);
      world.advance(SETTLING);
      sides.forEach(side -> side.forEach(observer -> compare(observer, side)));
      if (losesZone) {
        checkWrites();
      }
      world.network().heal();
      world.machines().stream()
          .filter(machine -> cluster.server(machine.id()).isEmpty())
          .forEach(Machine::start);
      checkHealthy();
    }
  }

  private void createKeyspaces() {
    if (random.nextBoolean()) {
      configure(PlacementOptions.NONE.withDefaultReplicas(3));
    }
    for (int replicas : List.of(3, 3, 1)) {
      String name = "k%d-of-%d".formatted(keyspaces.size(), replicas);
      KeyspaceOptions options = KeyspaceOptions.NONE.withReplicas(replicas);
      keyspaces.put(
          ask(new NodeId(1), client -> client.keyspaceAdmin().create(name, options))
              .keyspace()
              .group(),
          name);
    }
    do {
      voters.putAll(presentVoters());
      world.advance(Duration.ofSeconds(4));
    } while (!voters.equals(presentVoters()));
    configure(PlacementOptions.NONE.withPaused(true));
  }

  private Map<Long, Configuration> presentVoters() {
    Map<Long, Configuration> present = new TreeMap<>();
    for (ReplicatedGroup group : cluster.groups()) {
      group
          .leader()
          .flatMap(Member::status)
          .ifPresent(status -> present.put(group.number(), status.configuration()));
    }
    return present;
  }

  private void configure(PlacementOptions options) {
    ask(new NodeId(1), client -> client.keyspaceAdmin().configurePlacement(options));
  }

  /// The first fault is the loss of a zone, mostly the largest one.
  private void injectFault(boolean losesZone) {
    String zone = ZONES.get(Math.max(0, random.nextInt(-2, ZONES.size())));
    Set<NodeId> hit = new TreeSet<>();
    zones.forEach((member, its) -> {
      if (losesZone ? its.equals(zone) : random.nextInt(5) < 2) {
        hit.add(member);
      }
    });
    separate(hit, random.nextBoolean());
  }

  private void separate(Set<NodeId> hit, boolean isKill) {
    Set<NodeId> others = new TreeSet<>(zones.keySet());
    others.removeAll(hit);
    for (NodeId member : hit) {
      if (isKill) {
        world.machine((int) member.value()).kill();
      }
      for (NodeId other : isKill ? Set.<NodeId>of() : others) {
        world.network().cut(new Link(member, other));
        world.network().cut(new Link(other, member));
      }
    }
    sides = isKill ? List.of(others) : List.of(others, hit);
  }

  // ---- comparisons

  private boolean hasMajority(long group, Set<NodeId> side) {
    return voters.get(group).isQuorum(side::contains);
  }

  private void compare(NodeId observer, Set<NodeId> side) {
    FindingsResponse said = findingsAt(observer);
    Set<String> unreachable =
        names(zones.keySet().stream().filter(member -> !side.contains(member)));
    TRUE.require(
        subjects(said, "member_down").equals(unreachable),
        "%s does not reach %s, and says %s",
        observer,
        unreachable,
        said);
    boolean isCutOff = !hasMajority(CLUSTER_STATE, side);
    Set<String> stopped = subjects(said, "no_majority");
    NOT_MISSED.require(
        stopped.contains("") || !isCutOff, "%s is cut off, and says %s", observer, said);
    TRUE.require(
        !stopped.contains("") || isCutOff, "%s has a majority, and says %s", observer, said);
    TRUE.require(subjects(said, "no_leader").isEmpty(), "%s says %s", observer, said);
    keyspaces.forEach((group, name) -> {
      boolean works = sides.stream().anyMatch(each -> hasMajority(group, each));
      boolean isReached = hasMajority(group, side);
      // A member with the cluster's majority speaks for its clients, who cannot use the other side.
      TRUE.require(
          !stopped.contains(name) || !(isCutOff ? works : isReached),
          "%s works, and %s says %s",
          name,
          observer,
          said);
      NOT_MISSED.require(
          isReached || subjects(said, isCutOff ? "unchecked" : "no_majority").contains(name),
          "%s reaches no majority of %s, and says %s",
          observer,
          name,
          said);
      NOT_MISSED.require(
          !isReached
              || side.containsAll(voters.get(group).voters())
              || subjects(said, "under_replicated").contains(name),
          "%s lacks a voter, and %s says %s",
          name,
          observer,
          said);
    });
    TRUE.require(said.getOk() == unreachable.isEmpty(), "%s says %s", observer, said);
    compareStop(observer, side);
  }

  private void compareStop(NodeId observer, Set<NodeId> side) {
    NodeId stopped = List.copyOf(side).get(random.nextInt(side.size()));
    Set<NodeId> remaining = new TreeSet<>(side);
    remaining.remove(stopped);
    // A keyspace with one replica would hold back its member in any case.
    Map.Entry<Long, String> single = List.copyOf(keyspaces.entrySet()).getLast();
    boolean isSafe =
        hasMajority(CLUSTER_STATE, side)
            && voters.keySet().stream()
                .filter(
                    group -> !group.equals(single.getKey()) && voters.get(group).isVoter(stopped))
                .allMatch(group -> hasMajority(group, remaining));
    CheckStopRequest request =
        CheckStopRequest.newBuilder()
            .setMember("n" + stopped.value())
            .addExcludedKeyspaces(single.getValue())
            .build();
    Outcome<FindingsResponse> said =
        ask(observer, client -> client.write(FindingsGrpc.getCheckStopMethod(), request));
    SAFE.require(
        isSafe == (said instanceof Outcome.Done(FindingsResponse response) && response.getOk()),
        "about %s among %s with %s, %s says %s",
        stopped,
        side,
        voters,
        observer,
        said);
  }

  private void checkWrites() {
    Set<NodeId> side = sides.getFirst();
    SURVIVED.require(
        hasMajority(CLUSTER_STATE, side),
        "the voters are %s in the zones %s",
        voters.get(CLUSTER_STATE),
        zones);
    for (String name : keyspaces.values()) {
      if (!name.endsWith("-of-1")) {
        var outcome = ask(side.iterator().next(), client -> client.inKeyspace(name).put(KEY, KEY));
        SURVIVED.require(outcome instanceof Outcome.Done<?>, "a put in %s is %s", name, outcome);
      }
    }
  }

  private void checkHealthy() {
    world.advance(SETTLING);
    Set<String> atRisk = new TreeSet<>();
    voters.forEach((group, configuration) -> {
      if (ZONES.stream()
          .anyMatch(zone -> !configuration.isQuorum(voter -> !zones.get(voter).equals(zone)))) {
        atRisk.add(keyspaces.getOrDefault(group, ""));
      }
    });
    for (NodeId observer : zones.keySet()) {
      FindingsResponse said = findingsAt(observer);
      HEALTHY.require(
          said.getOk()
              && said.getFindingsCount() == atRisk.size()
              && subjects(said, "zone_risk").equals(atRisk),
          "%s says %s",
          observer,
          said);
    }
  }

  private FindingsResponse findingsAt(NodeId observer) {
    return ask(
        observer,
        client ->
            client.call(FindingsGrpc.getListMethod(), ListFindingsRequest.getDefaultInstance()));
  }

  private static Set<String> subjects(FindingsResponse said, String kind) {
    return said.getFindingsList().stream()
        .filter(finding -> finding.getKind().equals(kind))
        .map(Finding::getName)
        .collect(Collectors.toSet());
  }

  private static Set<String> names(Stream<NodeId> members) {
    return members.map(member -> "n" + member.value()).collect(Collectors.toSet());
  }

  private <A> A ask(NodeId server, Function<EtcdClient, A> request) {
    return cluster.await(cluster.begin(cluster.server(server.value()), request));
  }

  @Override
  public void close() {
    cluster.close();
  }
}

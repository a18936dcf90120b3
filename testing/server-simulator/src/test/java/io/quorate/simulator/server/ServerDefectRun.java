package io.quorate.simulator.server;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.Failure;
import io.quorate.simulator.Scenario;
import io.quorate.simulator.Simulation;
import io.quorate.simulator.fault.FaultKind;
import io.quorate.simulator.fault.GrayFault;
import io.quorate.simulator.server.lease.RandomLeases;
import io.quorate.simulator.workload.Workload;
import io.quorate.simulator.world.Violation;
import io.quorate.testsupport.defect.DefectSimulation;
import io.quorate.testsupport.defect.PlantedDefect;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/// Simulates whole servers to find a planted defect, once with each engine.
public final class ServerDefectRun implements DefectSimulation {
  /// The value of the setting `servers` for [RandomLeases]. Other values name a workload.
  private static final String LEASES = "leases";

  /// The same for [RandomForwarding].
  private static final String FORWARDING = "forwarding";

  /// The same for [PlacementUnderFaultsTest#shortScenario].
  private static final String MOVES = "moves";

  /// The same for [RandomReplicaLosses], and for [LastingCallsTest#moveLease].
  private static final String STREAMS = "streams";

  private static final String MOVED_LEASE = "moved-lease";

  /// The same for [ServersUnderFaultsTest#zookeeperOnFullDisks].
  private static final String FULL_ZOOKEEPER = "full-zookeeper";

  /// The same for [RandomSuspensions].
  private static final String SUSPENSIONS = "suspensions";

  /// The same for [RandomMigrations].
  private static final String MIGRATIONS = "migrations";

  /// The same for [RandomAccessLosses].
  private static final String ACCESS = "access";

  /// The same for [FloodedKeyspace].
  private static final String FLOOD = "flood";

  /// The same for [RandomOutages].
  private static final String OUTAGES = "outages";

  /// The same for [JoiningMemberTest].
  private static final String STRANGER = "stranger";

  /// The same for [RandomJoins], and for its first phase.
  private static final String JOINS = "joins";

  private static final String FOUNDING = "founding";

  /// The same for [OldStartsTest#writeAndRestore].
  private static final String BACKUP = "backup";

  /// The same for [RandomRestores].
  private static final String RESTORES = "restores";

  /// The same for [LateFounder].
  private static final String LATE_FOUNDER = "late-founder";

  /// The same for [TwoLostDisks].
  private static final String TWO_LOST_DISKS = "two-lost-disks";

  /// The same for the runs of [FiniteDisks].
  private static final String TIGHT_REPAIR = "tight-repair";

  private static final String LOW_DISK = "low-disk";
  private static final String GROWING_TENANT = "growing-tenant";

  /// The same for the runs of [RandomArchives].
  private static final String ARCHIVES = "archives";

  private static final String ABSENT_TENANT = "absent-tenant";
  private static final String REMOVED_TENANTS = "removed-tenants";
  private static final String WRONG_CLOCK = "wrong-clock";
  private static final String IDLE_TENANT = "idle-tenant";
  private static final String TROUBLED_STORE = "troubled-store";

  /// Precedes the name of a fault for [GrayFailuresTest], in the reference deployment.
  private static final String GRAY = "gray ";

  /// The same in a plain cluster.
  private static final String PLAIN = "plain ";

  /// Precedes the name of an engine if a defect cannot have an effect with the other one.
  private static final String ON = " on ";

  public ServerDefectRun() {}

  @Override
  public List<String> variants(PlantedDefect defect) {
    String servers = defect.settings().servers();
    if (servers.contains(ON)) {
      return List.of(servers.split(ON, 2)[1]);
    }
    return servers.isEmpty()
        ? List.of()
        : Stream.of(EngineName.values()).map(EngineName::word).toList();
  }

  @Override
  public LongFunction<String> runs(PlantedDefect defect, String variant) {
    EngineName engine =
        Stream.of(EngineName.values())
            .filter(each -> each.word().equals(variant))
            .findFirst()
            .orElseThrow();
    String name = defect.settings().servers().split(ON, 2)[0];
    if (name.startsWith(GRAY)) {
      Set<FaultKind> fault = Set.of(FaultKind.of(name.substring(GRAY.length())));
      return seed -> {
        Scenario scenario =
            GrayFailuresTest.scenario(
                fault,
                GrayFailuresTest.REFERENCE_MEMBERS,
                GrayFailuresTest.FEW_TENANTS,
                engine,
                seed);
        return hidesDefects((GrayFault) scenario.faults().getFirst().fault())
            ? ""
            : brokenRule(scenario);
      };
    }
    if (name.startsWith(PLAIN)) {
      Set<FaultKind> fault = Set.of(FaultKind.of(name.substring(PLAIN.length())));
      return seed ->
          brokenRule(
              GrayFailuresTest.scenario(fault, GrayFailuresTest.PLAIN_MEMBERS, 1, engine, seed));
    }
    if (name.equals(LEASES)) {
      return seed -> RandomLeases.brokenRule(seed, engine);
    }
    if (name.equals(FORWARDING)) {
      return seed -> RandomForwarding.brokenRule(seed, engine);
    }
    if (name.equals(STREAMS)) {
      return seed -> brokenRule(() -> RandomReplicaLosses.simulate(seed, engine));
    }
    if (name.equals(MOVED_LEASE)) {
      return seed -> brokenRule(() -> LastingCallsTest.moveLease(seed, engine));
    }
    if (name.equals(SUSPENSIONS)) {
      return seed -> brokenRule(() -> RandomSuspensions.simulate(seed, engine));
    }
    if (name.equals(MIGRATIONS)) {
      return seed -> brokenRule(() -> RandomMigrations.simulate(seed, engine));
    }
    if (name.equals(ACCESS)) {
      return seed -> brokenRule(() -> RandomAccessLosses.simulate(seed, engine));
    }
    if (name.equals(MOVES)) {
      return seed -> brokenRule(PlacementUnderFaultsTest.shortScenario(engine, seed));
    }
    if (name.equals(FULL_ZOOKEEPER)) {
      return seed -> brokenRule(ServersUnderFaultsTest.zookeeperOnFullDisks(engine, seed));
    }
    if (name.equals(OUTAGES)) {
      return seed -> brokenRule(() -> RandomOutages.simulate(seed, 4 + (int) (seed % 2), engine));
    }
    if (name.equals(JOINS)) {
      return seed -> brokenRule(() -> RandomJoins.simulate(seed, engine));
    }
    if (name.equals(FOUNDING)) {
      return seed -> brokenRule(() -> RandomJoins.simulateFounding(seed, engine));
    }
    if (name.equals(BACKUP)) {
      return seed -> brokenRule(() -> OldStartsTest.writeAndRestore(seed, engine));
    }
    if (name.equals(RESTORES)) {
      return seed -> brokenRule(() -> RandomRestores.simulate(seed, engine));
    }
    if (name.equals(LATE_FOUNDER)) {
      return seed -> brokenRule(() -> LateFounder.simulate(seed, engine, seed % 2 == 0));
    }
    if (name.equals(TWO_LOST_DISKS)) {
      return seed -> brokenRule(() -> TwoLostDisks.simulate(seed, engine));
    }
    if (name.equals(TIGHT_REPAIR)) {
      return seed -> brokenRule(() -> FiniteDisks.simulateRepair(seed, engine));
    }
    if (name.equals(LOW_DISK)) {
      return seed -> brokenRule(() -> FiniteDisks.simulateShedding(seed, engine));
    }
    if (name.equals(GROWING_TENANT)) {
      return seed -> brokenRule(() -> FiniteDisks.simulateGrowth(seed, engine));
    }
    if (name.equals(ARCHIVES)) {
      return seed -> brokenRule(() -> RandomArchives.simulate(seed, engine));
    }
    if (name.equals(ABSENT_TENANT)) {
      return seed -> brokenRule(() -> RandomArchives.simulateAbsentTenant(seed, engine));
    }
    if (name.equals(REMOVED_TENANTS)) {
      return seed -> brokenRule(() -> RandomArchives.simulateRemovedTenants(seed, engine));
    }
    if (name.equals(TROUBLED_STORE)) {
      return seed -> brokenRule(() -> RandomArchives.simulateTroubledStore(seed, engine));
    }
    if (name.equals(IDLE_TENANT)) {
      return seed -> brokenRule(() -> RandomArchives.simulateIdleTenant(seed, engine));
    }
    if (name.equals(WRONG_CLOCK)) {
      return seed -> brokenRule(() -> RandomArchives.simulateWrongClock(seed, engine));
    }
    if (name.equals(STRANGER)) {
      return seed -> JoiningMemberTest.brokenRule(seed, engine);
    }
    if (name.equals(FLOOD)) {
      return seed -> FloodedKeyspace.brokenRule(seed, engine);
    }
    Workload.Kind workload = Workload.Kind.valueOf(name.toUpperCase(Locale.ROOT));
    return seed -> brokenRule(ServersUnderFaultsTest.scenario(workload, engine, seed));
  }

  /// Clients hardly notice a link that loses little, or that spares the leader of the cluster
  /// state. Very slow reads make their member unready, which excuses it. Such runs would use up the
  /// time of the search.
  private static boolean hidesDefects(GrayFault fault) {
    if (fault.kind() == GrayFault.Kind.SLOW_READS) {
      return fault.amount() >= 1200;
    }
    return fault.kind() == GrayFault.Kind.LOSSY_LINK
        && (fault.amount() < 40 || !fault.victims().contains(1));
  }

  private static String brokenRule(Runnable simulation) {
    try {
      simulation.run();
      return "";
    } catch (Violation violation) {
      return violation.rule();
    }
  }

  private static String brokenRule(Scenario scenario) {
    return Simulation.run(scenario).failure().map(Failure::kind).orElse("");
  }
}

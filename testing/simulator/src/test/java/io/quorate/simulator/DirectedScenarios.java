package io.quorate.simulator;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.defect.DefectScenarios;
import io.quorate.simulator.event.NetworkConditions;
import io.quorate.simulator.fault.ClockFault;
import io.quorate.simulator.fault.DiskFault;
import io.quorate.simulator.fault.FaultKind;
import io.quorate.simulator.fault.NetworkFault;
import io.quorate.simulator.fault.ProcessFault;
import io.quorate.simulator.fault.ScheduledFault;
import io.quorate.simulator.probe.Probe;
import io.quorate.simulator.workload.Workload;
import io.quorate.simulator.world.Settings;
import io.quorate.testsupport.defect.DefectSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// Short scenarios that are aimed at one [Probe]. A [Swarm] needs hundreds of runs for some probes.
final class DirectedScenarios {
  private static final int PAUSES = 3;
  private static final int SHORT_PAUSE_MICROS = 5000;
  private static final int PAUSE_MICROS = 1_100_000;
  private static final int BETWEEN_PAUSES_MICROS = 200_000;

  private final EngineName engine;
  private final long seed;

  DirectedScenarios(EngineName engine, long seed) {
    this.engine = engine;
    this.seed = seed;
  }

  /// A scenario that is likely to reach this probe.
  Scenario aimedAt(Probe probe) {
    return switch (probe) {
      case PRE_VOTE_REFUSED,
          VOTE_REFUSED_BY_LOG,
          VOTE_REFUSED_AS_GIVEN,
          ELECTION_WITHOUT_WINNER,
          LEADER_WITHOUT_QUORUM,
          LEADER_DEPOSED,
          STALE_LEADER_NOTIFIED,
          HINT_SKIPS_TERM,
          SUFFIX_REPLACED,
          EARLIER_TERM_COMMITTED,
          PAXOS_PRE_VOTE_REFUSED,
          PROMISE_WITH_VALUES,
          LEARNED_BEFORE_LEADING,
          ACCEPTED_OUT_OF_ORDER,
          BALLOT_REJECTED,
          FORWARD_REFUSED,
          COMMAND_LOST_WITH_LEADER,
          OUTCOME_UNKNOWN,
          CORRUPT_FRAME_DROPPED ->
          steady(
              "isolate-new-leaders lossy-network slow-link",
              "every 200, lasts 500, millis 4000, nodes 5, rate 200");
      case GAP_FILLED -> newLeadersOnLossyNetwork();
      case LATE_COMPLETION -> mutedNodesWithStalledDisks();
      case NO_LEADER -> steady("partition", "every 500, lasts 3000, millis 4000");
      case SESSION_ENDED -> steady("kill", "clients 30, every 100, lasts 1, millis 3000");
      case LEARNER_ASKS_FOR_LEADER ->
          steady("members kill", "every 150, lasts 100, millis 4000, nodes 5, quiesces 1, rate 10");
      case FOLLOWER_TOO_FAR_BEHIND,
          SNAPSHOT_SENT,
          SNAPSHOT_INSTALLED,
          KEYS_COPIED,
          COPIED_KEYS_READ,
          FILE_CLEANED,
          FILES_FETCHED,
          VOTE_REMEMBERED ->
          steady(
              "partition kill slow-link",
              "every 400, keys 1, lasts 500, millis 4000, rate 300, snapshot 1000");
      case LOG_READ, LOG_READ_FAILED ->
          steady(
              "slow-log-reads damaged-record", "every 1000, keeps-log 1, lasts 800, millis 4000");
      case LOG_DISCARDED -> steady("kill-at-snapshot", "every 2000, lasts 1, millis 7000");
      case JOINT_CONFIGURATION_LEFT,
          MEMBERSHIP_ROLLED_BACK,
          LEARNER_REPLACES_LEADER,
          LEADER_LEAVES ->
          steady("members isolate-leader", "every 150, lasts 200, nodes 5, rate 10");
      case LEADERSHIP_TRANSFERRED, READ_BY_LEASE, READ_AT_FOLLOWER ->
          steady("transfer", "lasts 1, lease 200, millis 2000, registers 1");
      case REPLICA_RELEASED -> steady("move", "millis 2000, moving 1, nodes 5");
      case OVERLOADED -> moreClientsThanRequestSlots();
      case LOG_FULL, FILE_DIVIDED ->
          steady("full-disk", "every 300, keys 1, lasts 1000, millis 4000, rate 800");
      case TAIL_CUT, UNREPORTED_WRITE_SURVIVES ->
          steady("power-loss-twice", "every 300, keys 1, lasts 1, millis 3000, rate 400");
      case DAMAGE_FOUND, DISK_REBUILT, SNAPSHOT_SENT_BY_FOLLOWER, SNAPSHOT_UNAVAILABLE ->
          steady("damage", "every 300, lasts 10, millis 2000, nodes 5, snapshot 400");
      case UNREADABLE_DISK -> steady("failing-sync kill", "every 100, lasts 200, millis 2000");
      case WIPED_NODE_REFUSED -> steady("wipe", "every 1000, lasts 10, millis 2000");
      case RESPONSE_WAITS_FOR_PAUSE -> pausesOfAllNodes();
      case ENTRIES_AFTER_DELETED_SEGMENTS -> restartWithStalledGroups();
      case REBUILD_MEETS_DROPPED_GROUP -> dropDuringRebuilds();
    };
  }

  /// @param settings as [DefectSettings#of] reads them
  private Scenario steady(String faults, String settings) {
    List<FaultKind> kinds = Stream.of(faults.split(" ")).map(FaultKind::of).toList();
    return new DefectScenarios(kinds, DefectSettings.of(settings), engine).of(seed);
  }

  /// Acceptors miss single slots, and their leader is isolated before it sends these again.
  private Scenario newLeadersOnLossyNetwork() {
    Scenario scenario =
        steady("isolate-new-leaders", "clients 30, every 500, lasts 1, millis 4000, rate 400");
    NetworkConditions lossy = new NetworkConditions(0.3, 0, 0, 0, 50, 300, false);
    List<ScheduledFault> faults = new ArrayList<>(scenario.faults());
    faults.add(new ScheduledFault(0, 4_000_000, new NetworkFault.LossyNetwork(lossy)));
    return scenario.withFaults(faults);
  }

  /// The disk of one node after the other stalls, and its messages are lost. If it has led, it
  /// receives the entries of its successor while its own are still being written.
  private Scenario mutedNodesWithStalledDisks() {
    List<ScheduledFault> faults = new ArrayList<>();
    for (int node = 1; node <= 3; node++) {
      long at = node * 800_000L;
      faults.add(new ScheduledFault(at, 0, new DiskFault.Stall(node, 600_000)));
      for (int peer : List.of(node % 3 + 1, (node + 1) % 3 + 1)) {
        faults.add(new ScheduledFault(at, 600_000, new NetworkFault.CutOneWay(node, peer)));
      }
    }
    return steady("stall", "millis 3200, snapshot 50000").withFaults(faults);
  }

  private Scenario moreClientsThanRequestSlots() {
    ScheduledFault blackout = new ScheduledFault(300_000, 0, new ProcessFault.Blackout());
    Settings.Sizes sizes = new Settings.Sizes(2, 100, 600, 2000, 32 << 10, 4000);
    return new Scenario(
        seed,
        3,
        30,
        400,
        Workload.Kind.BANK,
        600,
        settings(Settings.TIGHT.times(), sizes),
        List.of(blackout),
        List.of());
  }

  /// Responses pile up during a short pause, and a long one begins just when the leader has
  /// received them. No follower runs meanwhile, so it still leads afterwards.
  private Scenario pausesOfAllNodes() {
    List<ScheduledFault> faults = new ArrayList<>();
    long at = 2 * BETWEEN_PAUSES_MICROS;
    for (int i = 0; i < PAUSES; i++, at += PAUSE_MICROS + BETWEEN_PAUSES_MICROS) {
      for (int node = 1; node <= 3; node++) {
        long shortAt = at - 1 - SHORT_PAUSE_MICROS;
        faults.add(new ScheduledFault(shortAt, 0, new ClockFault.Pause(node, SHORT_PAUSE_MICROS)));
        faults.add(new ScheduledFault(at, 0, new ClockFault.Pause(node, PAUSE_MICROS)));
      }
    }
    Settings settings =
        settings(
            new Settings.Times(184, 36, 4000, 5000),
            new Settings.Sizes(16, 16, 600, 2000, 32 << 10, 35_000));
    return new Scenario(
        seed, 3, 14, 1600, Workload.Kind.BANK, at / 1000, settings, faults, List.of());
  }

  /// Slow groups lose their quorums while a busy one fills the segments of the shared log.
  private Scenario restartWithStalledGroups() {
    return new Scenario(
        seed,
        3,
        15,
        1600,
        Workload.Kind.BANK,
        4310,
        settings(
            new Settings.Times(2000, 100, 1365, 6145),
            new Settings.Sizes(1000, 1000, 600, 2000, 32 << 10, 20_000)),
        List.of(
            new ScheduledFault(1_500_000, 5_000_000, new ProcessFault.Kill(2)),
            new ScheduledFault(4_300_000, 1000, new ProcessFault.Kill(1))),
        Collections.nCopies(6, new ExtraGroup(engine, 2, 0, 0, 8, 4, Workload.Kind.KEYS)));
  }

  /// The group is dropped when the nodes with damaged disks have chosen its snapshot.
  private Scenario dropDuringRebuilds() {
    return new Scenario(
        seed,
        5,
        1,
        5,
        Workload.Kind.BANK,
        4000,
        Settings.ORDINARY.withEngine(engine),
        List.of(
            new ScheduledFault(2_000_000, 600, new DiskFault.Damage(1, true)),
            new ScheduledFault(2_001_000, 600, new DiskFault.Damage(3, true))),
        List.of(new ExtraGroup(engine, 5, 0, 2400, 4, 2, Workload.Kind.REGISTERS)));
  }

  private Settings settings(Settings.Times times, Settings.Sizes sizes) {
    return new Settings(engine, Settings.TIGHT.quorums(), times, sizes, 0, false);
  }
}

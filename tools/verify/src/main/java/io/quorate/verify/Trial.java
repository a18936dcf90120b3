package io.quorate.verify;

import io.quorate.cli.StatusLine;
import io.quorate.client.Endpoint;
import io.quorate.client.Environment;
import io.quorate.testkit.CheckFailedException;
import io.quorate.workloads.ClientProcess;
import io.quorate.workloads.ClientThreads;
import io.quorate.workloads.Clock;
import io.quorate.workloads.Happening;
import io.quorate.workloads.Judgement;
import io.quorate.workloads.Workload;
import io.quorate.workloads.Workloads;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// Lets clients work while faults happen, one after the other with pauses. After each one
/// everything is repaired, and each workload must get answers again.
final class Trial implements AutoCloseable {
  private static final Duration CALM_MIN = Duration.ofSeconds(1);
  private static final Duration CALM_MAX = Duration.ofSeconds(4);
  private static final Duration FAULT_MIN = Duration.ofMillis(300);

  /// A longer fault that leaves a majority lasts until each workload has got answers meanwhile.
  /// Shorter ones must end while clients still wait for what they have asked before.
  private static final Duration SHORT_MAX = Duration.ofSeconds(5);

  /// Longer than leases, sessions and election timeouts of the workloads.
  private static final Duration FAULT_MAX = Duration.ofSeconds(8);

  /// How long clients work without faults in the end.
  private static final Duration LAST_CALM = Duration.ofSeconds(5);

  /// So many answers each workload must get after a fault.
  private static final int ANSWERS_MIN = 5;

  /// So many it must get in the end. Fewer would show little.
  private static final int LAST_ANSWERS_MIN = 10;

  private static final Duration RECOVERY_MAX = Duration.ofMinutes(5);
  private static final long POLL_MILLIS = 50;

  /// The clients must leave processor time to the servers.
  private static final int PAUSE_MILLIS_MAX = 10;

  private final Plan plan;
  private final Clock clock = new Clock(Environment.system());
  private final Workloads workloads;
  private final StatusLine line;
  private final TrialProgress progress;
  private final List<Report.PastFault> past = new ArrayList<>();

  /// Why the cluster did not recover.
  private final List<String> failures = new ArrayList<>();

  /// @param folder where histories are written
  /// @param treePorts where clients of ZooKeeper's protocol reach each node, if they do
  Trial(
      Plan plan,
      List<Endpoint> nodes,
      Map<Endpoint, Endpoint> treePorts,
      Path folder,
      StatusLine line) {
    this.plan = plan;
    this.line = line;
    workloads =
        new Workloads(
            "quorate-verify-%016x".formatted(new SecureRandom().nextLong()),
            nodes,
            ClientProcess.SYSTEM,
            clock,
            Optional.of(folder));
    plan.possibleWorkloads().forEach(name -> workloads.add(WorkloadNames.kind(name, treePorts)));
    progress = new TrialProgress(line, clock, plan.duration(), workloads.list());
  }

  /// Lets clients work without faults.
  Report run() throws InterruptedException {
    try (ClientThreads _ = startClients()) {
      calm(plan.duration());
      awaitAnswers(LAST_ANSWERS_MIN, "after", "the last fault");
    }
    return report(clock.millis() / 1000);
  }

  /// Lets clients work while faults happen to the cluster.
  Report run(FaultTarget target) throws InterruptedException {
    try (ClientThreads _ = startClients()) {
      cause(target, plan.possible());
      if (failures.isEmpty()) {
        calm(plan.duration());
        awaitAnswers(LAST_ANSWERS_MIN, "after", "the last fault");
      }
    }
    return report(clock.millis() / 1000);
  }

  private ClientThreads startClients() {
    return workloads.startClients(plan.seed(), PAUSE_MILLIS_MAX);
  }

  /// At least one happens, however slow this machine is. Ends early if the cluster does not
  /// recover.
  private void cause(FaultTarget target, List<Fault> faults) throws InterruptedException {
    Duration end = plan.duration().minus(LAST_CALM);
    while (!faults.isEmpty() && failures.isEmpty()) {
      Duration until =
          Duration.ofMillis(clock.millis()).plus(between(target.random(), CALM_MIN, CALM_MAX));
      if (until.compareTo(end) >= 0 && !past.isEmpty()) {
        return;
      }
      calm(until);
      Fault fault = next(faults, target);
      Duration length = between(target.random(), FAULT_MIN, FAULT_MAX);
      long from = clock.millis();
      long to = from;
      String description = fault.word();
      try {
        progress.say(description);
        Happening happening = fault.begin(target);
        description = happening.description();
        try {
          wait(description, Duration.ofMillis(from).plus(length));
          if (happening.leavesMajority() && length.compareTo(SHORT_MAX) > 0) {
            awaitAnswers(ANSWERS_MIN, "during", description);
          }
        } finally {
          to = clock.millis();
          happening.end().run();
        }
        target.awaitReady();
        awaitAnswers(ANSWERS_MIN, "after", description);
      } catch (CheckFailedException e) {
        failures.add("after \"%s\": %s".formatted(description, e.getMessage()));
      }
      past.add(new Report.PastFault(fault.word(), description, from, to));
    }
  }

  /// While servers wait for an upgrade, the first fault and a third of the others are upgrades, so
  /// that a short trial has them, too.
  private Fault next(List<Fault> faults, FaultTarget target) {
    Fault any = faults.get(target.random().nextInt(faults.size()));
    boolean isTurn = target.random().nextInt(3) == 0 || past.isEmpty();
    return isTurn && faults.contains(Fault.UPGRADE) && !target.earlierNodes().isEmpty()
        ? Fault.UPGRADE
        : any;
  }

  private static Duration between(RandomGenerator random, Duration min, Duration max) {
    return Duration.ofMillis(random.nextLong(min.toMillis(), max.toMillis()));
  }

  private void calm(Duration until) throws InterruptedException {
    wait("no fault", until);
  }

  private void wait(String what, Duration until) throws InterruptedException {
    while (!clock.hasReached(until)) {
      progress.say(what);
      Thread.sleep(Math.min(POLL_MILLIS, Math.max(1, until.toMillis() - clock.millis())));
    }
  }

  /// Waits until each workload gets answers.
  ///
  /// @param when during or after the fault
  private void awaitAnswers(int count, String when, String fault) throws InterruptedException {
    Map<Workload, Long> enough = new LinkedHashMap<>();
    workloads.list().forEach(each -> enough.put(each, each.answers() + count));
    Clock waiting = new Clock(Environment.system());
    while (true) {
      List<String> silent =
          enough.entrySet().stream()
              .filter(each -> each.getKey().answers() < each.getValue())
              .map(each -> each.getKey().name())
              .toList();
      if (silent.isEmpty()) {
        return;
      }
      if (waiting.hasReached(RECOVERY_MAX)) {
        failures.add(
            "%s \"%s\": fewer than %d requests of %s were answered in %d seconds"
                .formatted(
                    when, fault, count, String.join(", ", silent), RECOVERY_MAX.toSeconds()));
        return;
      }
      progress.say("waiting for answers");
      Thread.sleep(POLL_MILLIS);
    }
  }

  /// @param seconds how long the clients have worked
  private Report report(long seconds) {
    List<Judgement> found = new ArrayList<>();
    for (Workload each : workloads.list()) {
      progress.say("checking " + each.name());
      found.add(Judgement.of(each));
    }
    if (!failures.isEmpty()) {
      found.add(
          new Judgement(
              "recovery",
              "answers during and after faults",
              Judgement.Verdict.BROKEN,
              0,
              0,
              String.join("\n", failures)));
    }
    line.clear();
    return new Report(
        plan.subject().name(),
        seconds,
        plan.seed(),
        List.copyOf(past),
        plan.unavailable(),
        List.copyOf(found));
  }

  /// Deletes the keys of the workloads.
  @Override
  public void close() {
    if (!plan.possibleWorkloads().stream().allMatch(WorkloadNames::isOfTree)) {
      workloads.deleteKeys();
    }
    workloads.close();
  }
}

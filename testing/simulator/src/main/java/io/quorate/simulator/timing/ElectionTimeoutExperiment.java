package io.quorate.simulator.timing;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.runtime.Outcome;
import io.quorate.simulator.event.Link;
import io.quorate.simulator.event.NetworkConditions;
import io.quorate.simulator.timing.FaultLoad.Failure;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.NodeProcess;
import io.quorate.simulator.world.Settings;
import io.quorate.simulator.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;

/// Measures the availability of one cluster under a [FaultLoad], with a sample every millisecond.
/// Raft requires that a broadcast takes much less time than the election timeout, and the election
/// timeout much less than the time between failures (paper §5.6). The experiment shows the loss on
/// either side.
public final class ElectionTimeoutExperiment {
  private static final long MILLI = 1_000_000;

  /// A request counts as served if it is answered within this time.
  private static final int REQUEST_TIMEOUT_MILLIS = 1000;

  private static final int REQUESTS_PER_SECOND = 50;
  private static final int HEARTBEATS_PER_TIMEOUT = 5;

  private final FaultLoad load;
  private final int electionMillis;
  private final SplittableRandom random;
  private final World world;

  /// The failed leader. As long as the failure lasts, it does not count as a leader and gets no
  /// requests.
  private Optional<Machine> failed = Optional.empty();

  private List<Link> cuts = List.of();
  private Optional<Long> term = Optional.empty();
  private boolean over;
  private long samples;
  private long samplesWithLeader;
  private int asked;
  private int served;
  private int failures;
  private int leaders;

  private ElectionTimeoutExperiment(FaultLoad load, int electionMillis) {
    this.load = load;
    this.electionMillis = electionMillis;
    this.random = new SplittableRandom(load.seed());
    this.world =
        new World(load.seed(), load.nodes(), settings(load, electionMillis), false, List.of());
  }

  private static Settings settings(FaultLoad load, int electionMillis) {
    int heartbeat = Math.max(1, electionMillis / HEARTBEATS_PER_TIMEOUT);
    int idle = Settings.ORDINARY.times().sessionIdleMillis();
    return Settings.ORDINARY
        .withEngine(load.engine())
        .withTimes(new Settings.Times(electionMillis, heartbeat, REQUEST_TIMEOUT_MILLIS, idle));
  }

  /// Runs a cluster with this election timeout. The same arguments give the same result.
  ///
  /// @param electionMillis at least 3
  public static Availability measure(FaultLoad load, int electionMillis) {
    return new ElectionTimeoutExperiment(load, electionMillis).run();
  }

  private Availability run() {
    int delay = Math.toIntExact(load.oneWay().toNanos() / 1000);
    world
        .network()
        .setConditions(
            new NetworkConditions(
                0, 0, 0, 0, delay / 2, Math.max(delay / 2 + 1, delay * 3 / 2), true));
    world.network().dropFramesOfClosedConnections();
    world.start();
    sample();
    sendRequest();
    planFailure();
    world.advance(load.length());
    over = true;
    world.advance(Duration.ofMillis(REQUEST_TIMEOUT_MILLIS));
    world.discard();
    return new Availability(
        electionMillis,
        (double) samplesWithLeader / samples,
        (double) served / asked,
        failures,
        failures == 0 ? 0 : (double) (samples - samplesWithLeader) / failures,
        leaders);
  }

  private void sample() {
    if (over) {
      return;
    }
    samples++;
    if (world.leader().isPresent() && !world.leader().equals(failed)) {
      samplesWithLeader++;
      leaders += term.equals(world.term()) ? 0 : 1;
      term = world.term();
    }
    world.after(MILLI, this::sample);
  }

  /// Clients do not send requests to the failed node.
  private void sendRequest() {
    if (over) {
      return;
    }
    asked++;
    List<NodeProcess> lives = new ArrayList<>();
    for (Machine machine : world.machines()) {
      if (!failed.equals(Optional.of(machine))) {
        machine.node().ifPresent(lives::add);
      }
    }
    var _ =
        lives
            .get(random.nextInt(lives.size()))
            .group()
            .submit(new Command.Put(Bytes.utf8("key"), Bytes.utf8("value " + asked)))
            .thenAccept(outcome -> served += outcome instanceof Outcome.Done ? 1 : 0);
    world.after(1000 * MILLI / REQUESTS_PER_SECOND, this::sendRequest);
  }

  private void planFailure() {
    double wait = -Math.log(1 - random.nextDouble()) * load.every().toNanos();
    world.after((long) wait, this::fail);
  }

  private void fail() {
    if (over) {
      return;
    }
    Optional<Machine> victim = world.leader();
    if (victim.isEmpty()) {
      planFailure();
      return;
    }
    failures++;
    Machine machine = victim.get();
    cuts = cuts(machine);
    cuts.forEach(world.network()::cut);
    if (load.failure() == Failure.CRASH) {
      machine.kill();
    }
    if (load.failure() != Failure.GAP) {
      failed = victim;
    }
    world.after(load.lasting().toNanos(), () -> recover(machine));
  }

  private void recover(Machine machine) {
    failed = Optional.empty();
    cuts.forEach(world.network()::restore);
    machine.start();
    planFailure();
  }

  private List<Link> cuts(Machine machine) {
    Machine next = world.machine((int) (machine.id().value() % load.nodes()) + 1);
    return switch (load.failure()) {
      case CRASH -> List.of();
      case SILENCE -> links((from, to) -> from == machine || to == machine);
      case DEAFNESS -> links((_, to) -> to == machine);
      case MUTENESS -> links((from, _) -> from == machine);
      case BRIDGE -> links((from, to) -> from != next && to != next);
      case GAP -> links((from, to) -> Set.of(from, to).equals(Set.of(machine, next)));
    };
  }

  private List<Link> links(BiPredicate<Machine, Machine> chosen) {
    List<Link> links = new ArrayList<>();
    for (Machine from : world.machines()) {
      for (Machine to : world.machines()) {
        if (from != to && chosen.test(from, to)) {
          links.add(new Link(from.id(), to.id()));
        }
      }
    }
    return links;
  }
}

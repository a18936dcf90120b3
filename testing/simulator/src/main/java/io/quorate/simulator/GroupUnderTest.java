package io.quorate.simulator;

import io.quorate.bytes.Bytes;
import io.quorate.checker.HistoryRecorder;
import io.quorate.kv.Command;
import io.quorate.kv.state.KvStore;
import io.quorate.protocol.EngineName;
import io.quorate.runtime.Consistency;
import io.quorate.runtime.Outcome;
import io.quorate.simulator.invariant.Invariants;
import io.quorate.simulator.probe.ProbeCounter;
import io.quorate.simulator.workload.AppliedWrites;
import io.quorate.simulator.workload.ClientOperation;
import io.quorate.simulator.workload.Clients;
import io.quorate.simulator.workload.Workload;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.ReplicatedGroup;
import io.quorate.simulator.world.Rule;
import io.quorate.simulator.world.Settings;
import io.quorate.simulator.world.Violation;
import io.quorate.simulator.world.World;
import io.quorate.store.KvGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// A group with its clients and all observers that check it.
final class GroupUnderTest {
  private static final Rule ALL_SERVE = new Rule("AllNodesServe");
  private static final Rule LEADERS_ARE_STABLE = new Rule("LeadersAreStable");

  /// The observers of one group.
  static final class Checks {
    private final ProbeCounter probes = new ProbeCounter();

    /// Set when the world exists, which needs its observers first.
    private LongSupplier clock = () -> 0;

    private final HistoryRecorder history = new HistoryRecorder(() -> clock.getAsLong());
    private final AppliedWrites writes = new AppliedWrites(history);
    private final List<Observer> all;

    Checks(Settings settings, EngineName engine, List<Observer> more) {
      all = new ArrayList<>(Invariants.all(settings.withEngine(engine)));
      all.add(probes);
      all.add(writes);
      all.addAll(more);
    }

    List<Observer> all() {
      return all;
    }
  }

  private final ReplicatedGroup group;
  private final Checks checks;
  private final Workload workload;
  private final Clients clients;
  private int served;
  private Optional<Member> formerLeader = Optional.empty();
  private Optional<Long> formerTerm = Optional.empty();
  private boolean wasRebuilding;
  private List<ClientOperation> wrongAnswers = List.of();

  GroupUnderTest(
      World world,
      ReplicatedGroup group,
      Checks watch,
      Workload workload,
      int clients,
      int requestsPerSecond) {
    this.group = group;
    group.setCacheBytes(workload.cacheBytes());
    group.setLongKeyBytes(workload.longKeyBytes());
    workload.useIdsAfter(world.age().id());
    this.checks = watch;
    this.workload = workload;
    watch.clock = () -> world.time().toNanos();
    this.clients =
        new Clients(
            world, group, workload, watch.history, watch.writes, clients, requestsPerSecond);
  }

  ReplicatedGroup group() {
    return group;
  }

  Clients clients() {
    return clients;
  }

  ProbeCounter probes() {
    return checks.probes;
  }

  /// Checks the answers that clients have received.
  void check() {
    try {
      workload.check(checks.history, group.firstRevision());
      workload.checkStaleReads(checks.history);
    } catch (Violation violation) {
      wrongAnswers =
          violation
              .example()
              .map(example -> ClientOperation.timed(checks.history, example, workload.places()))
              .orElse(List.of());
      throw violation;
    }
  }

  /// The requests whose answers break a consistency model, if the last check has found some.
  List<ClientOperation> wrongAnswers() {
    return wrongAnswers;
  }

  // ---- requests

  /// Sends a linearizable read to each healthy node.
  List<CompletableFuture<?>> read() {
    return ask(handle -> handle.query(Consistency.LINEARIZABLE, KvStore::revision));
  }

  /// Sends a write to each healthy node. The history of the clients ends before.
  List<CompletableFuture<?>> write() {
    checks.writes.end();
    return ask(handle -> handle.submit(command(++served)));
  }

  private static Command command(int number) {
    return new Command.Put(Bytes.utf8("served"), Bytes.utf8("served " + number));
  }

  private <A> List<CompletableFuture<?>> ask(
      Function<KvGroup, CompletableFuture<Outcome<A>>> question) {
    List<CompletableFuture<?>> answers = new ArrayList<>();
    for (Member member : group.healthy()) {
      answers.add(
          question
              .apply(member.replica().orElseThrow().group())
              .thenAccept(outcome ->
                  ALL_SERVE.require(outcome instanceof Outcome.Done, "not served: %s", outcome)));
    }
    return answers;
  }

  // ---- idle groups

  void rememberLeader() {
    wasRebuilding = isAnyRebuilding();
    formerLeader = group.leader();
    formerTerm = group.term();
  }

  private boolean isAnyRebuilding() {
    return group.members().stream().anyMatch(member -> member.machine().isRebuilding());
  }

  /// Requires that an idle group has kept its leader. Its term may change only while a node with a
  /// damaged disk is waiting for its peers.
  void requireSameLeader() {
    boolean anyRebuilding = wasRebuilding || isAnyRebuilding();
    LEADERS_ARE_STABLE.require(
        group.leader().equals(formerLeader) && (anyRebuilding || group.term().equals(formerTerm)),
        "the leader changed without a fault from %s in term %s to %s in term %s%s",
        formerLeader.map(Member::id),
        formerTerm,
        group.leader().map(Member::id),
        group.term(),
        group);
  }
}

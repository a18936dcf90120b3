package io.quorate.protocol.multipaxos;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.EngineOptions;
import io.quorate.protocol.Message;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.Write;
import io.quorate.protocol.scenario.Disk;
import io.quorate.protocol.walk.RandomWalk;
import io.quorate.protocol.walk.Rebuild;
import io.quorate.protocol.walk.Rules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// Multi-Paxos's part in a random walk.
final class PaxosWalk implements Rules {
  private static final EngineOptions OPTIONS =
      new EngineOptions(
          RandomWalk.ELECTION_TIMEOUT,
          RandomWalk.HEARTBEAT_INTERVAL,
          RandomWalk.MESSAGE_BYTES,
          RandomWalk.WINDOW_BYTES);

  private final PaxosInvariants invariants = new PaxosInvariants();

  private final Optional<Rebuild.Rule> rebuild;
  private final EngineOptions options;
  private Quorums quorums = Quorums.MAJORITIES;

  /// The first group decides how large its quorums are.
  private boolean flexible;

  PaxosWalk() {
    this(OPTIONS, Optional.empty());
  }

  private PaxosWalk(EngineOptions options, Optional<Rebuild.Rule> rebuild) {
    this.options = options;
    this.rebuild = rebuild;
  }

  /// With lost disks that are rebuilt by this rule.
  static PaxosWalk withLostDisks(Rebuild.Rule rule) {
    return new PaxosWalk(OPTIONS, Optional.of(rule));
  }

  /// As [#withLostDisks], where fewer than a majority decide, and more make a leader.
  static PaxosWalk withFlexibleQuorumsAndLostDisks(Rebuild.Rule rule) {
    PaxosWalk walk = withLostDisks(rule);
    walk.flexible = true;
    return walk;
  }

  static PaxosWalk withQuiescence() {
    return new PaxosWalk(OPTIONS.withQuiescence(), Optional.empty());
  }

  @Override
  public boolean quiesces() {
    return options.quiesces();
  }

  @Override
  public Optional<Rebuild.Rule> rebuild() {
    return rebuild;
  }

  @Override
  public boolean canDecide(Configuration members, Predicate<NodeId> there) {
    return quorums.isPrepareQuorum(members, there) && quorums.isAcceptQuorum(members, there);
  }

  /// No other node may know the new members before a slot after their configuration is chosen.
  @Override
  public List<Configuration> needed(Engine engine) {
    Learner learner = ((MultiPaxos) engine).learner();
    return learner.configurations().possible(learner.chosen() - 1);
  }

  @Override
  public Disk disk(NodeId self, Configuration known) {
    if (flexible) {
      flexible = false;
      int accept = known.voters().size() / 2;
      quorums = new Quorums(known.voters().size() + 1 - accept, accept);
    }
    return new PaxosDisk(self, options, quorums, known);
  }

  @Override
  public Write part(Write write, RandomGenerator random) {
    List<MultiPaxosRecord> facts = new ArrayList<>();
    for (MultiPaxosRecord fact : ((MultiPaxosWrite) write).records()) {
      if (fact instanceof MultiPaxosRecord.AcceptedValues(var values) && random.nextInt(3) == 0) {
        int kept = random.nextInt(values.size());
        if (kept > 0) {
          facts.add(new MultiPaxosRecord.AcceptedValues(values.subList(0, kept)));
        }
        break;
      }
      if (random.nextInt(3) == 0) {
        break;
      }
      facts.add(fact);
    }
    return new MultiPaxosWrite(facts);
  }

  @Override
  public boolean isDurable(Engine engine, long index) {
    return ((MultiPaxos) engine).slots().isDurable(index);
  }

  @Override
  public Write read(List<Write> writes, long first, long last) {
    Map<Long, Accepted> found = new TreeMap<>();
    for (Write write : writes) {
      for (Accepted each : ((MultiPaxosWrite) write).accepted()) {
        if (first <= each.slot() && each.slot() <= last) {
          found.put(each.slot(), each);
        }
      }
    }
    return MultiPaxosWrite.of(List.copyOf(found.values()));
  }

  @Override
  public void drop(Disk disk, Engine engine) {
    MultiPaxos paxos = (MultiPaxos) engine;
    ((PaxosDisk) disk).drop(paxos.learner().base(), paxos.checkpoint());
  }

  @Override
  public void check(Engine engine) {
    invariants.check((MultiPaxos) engine);
  }

  @Override
  public void mayLeave(Message message, NodeId to, Disk disk) {
    invariants.mayLeave((MultiPaxosMessage) message, (PaxosDisk) disk);
  }

  @Override
  public void crashed(NodeId server) {
    invariants.crashed(server);
  }

  @Override
  public int leaderships() {
    return invariants.leaderships();
  }

  /// A node may still hold values after the chosen ones that no leader asks for any more.
  @Override
  public Object end(Engine engine) {
    long chosen = ((MultiPaxos) engine).learner().chosen();
    return List.of(chosen, isDurable(engine, chosen));
  }
}

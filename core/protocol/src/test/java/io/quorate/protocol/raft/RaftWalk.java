package io.quorate.protocol.raft;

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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// Raft's part in a random walk.
final class RaftWalk implements Rules {
  private static final EngineOptions OPTIONS =
      new EngineOptions(
          RandomWalk.ELECTION_TIMEOUT,
          RandomWalk.HEARTBEAT_INTERVAL,
          RandomWalk.MESSAGE_BYTES,
          RandomWalk.WINDOW_BYTES);

  private final RaftInvariants invariants = new RaftInvariants();
  private final EngineOptions options;
  private final OptionalInt drift;
  private final Optional<Rebuild.Rule> rebuild;

  RaftWalk() {
    this(OPTIONS, OptionalInt.empty(), Optional.empty());
  }

  private RaftWalk(EngineOptions options, OptionalInt drift, Optional<Rebuild.Rule> rebuild) {
    this.options = options;
    this.drift = drift;
    this.rebuild = rebuild;
  }

  /// With lost disks that are rebuilt by this rule, and with leases and quiescence.
  static RaftWalk withLostDisks(Rebuild.Rule rule, ClockDrift drift) {
    return new RaftWalk(
        OPTIONS.withLeases(drift).withQuiescence(),
        OptionalInt.of(drift.perMille()),
        Optional.of(rule));
  }

  /// With leases that allow for clocks which are so far off, and clocks that are.
  static RaftWalk withLeases(ClockDrift drift) {
    return new RaftWalk(
        OPTIONS.withLeases(drift), OptionalInt.of(drift.perMille()), Optional.empty());
  }

  static RaftWalk withQuiescence() {
    return new RaftWalk(OPTIONS.withQuiescence(), OptionalInt.empty(), Optional.empty());
  }

  @Override
  public boolean quiesces() {
    return options.quiesces();
  }

  @Override
  public OptionalInt driftWithLeases() {
    return drift;
  }

  @Override
  public Optional<Rebuild.Rule> rebuild() {
    return rebuild;
  }

  @Override
  public Disk disk(NodeId self, Configuration known) {
    return new RaftDisk(self, options, RaftState.initial(known));
  }

  @Override
  public Write part(Write write, RandomGenerator random) {
    RaftWrite raft = (RaftWrite) write;
    int entries = random.nextInt(raft.entries().size() + 1);
    return new RaftWrite(raft.hardState(), raft.restart(), raft.entries().subList(0, entries));
  }

  @Override
  public boolean isDurable(Engine engine, long index) {
    return index <= ((Raft) engine).log().durable();
  }

  @Override
  public Write read(List<Write> writes, long first, long last) {
    Map<Long, Entry> found = new TreeMap<>();
    for (Write write : writes) {
      for (Entry each : ((RaftWrite) write).entries()) {
        if (first <= each.index() && each.index() <= last) {
          found.put(each.index(), each);
        }
      }
    }
    return new RaftWrite(Optional.empty(), Optional.empty(), List.copyOf(found.values()));
  }

  @Override
  public void drop(Disk disk, Engine engine) {
    ((RaftDisk) disk).drop(((Raft) engine).log().base());
  }

  @Override
  public void check(Engine engine) {
    invariants.check((Raft) engine);
  }

  @Override
  public void mayLeave(Message message, NodeId to, Disk disk) {
    invariants.mayLeave((RaftMessage) message, to, (RaftDisk) disk);
  }

  @Override
  public void crashed(NodeId server) {
    invariants.crashed(server);
  }

  @Override
  public void rebuilt(NodeId server, Disk disk) {
    invariants.rebuilt(server, (RaftDisk) disk);
  }

  @Override
  public int leaderships() {
    return invariants.leaderships();
  }

  @Override
  public Object end(Engine engine) {
    RaftLog log = ((Raft) engine).log();
    return List.of(log.last(), log.durable(), log.commit());
  }
}

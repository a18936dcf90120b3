package io.quorate.runtime.node;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.paxos.PaxosMessage;
import io.quorate.protocol.paxos.PaxosWrite;
import io.quorate.protocol.paxos.ProposerOptions;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.RecordCodec;
import io.quorate.runtime.log.DiskState;
import io.quorate.runtime.log.NodeLog;
import io.quorate.runtime.log.Writes;
import io.quorate.runtime.peer.Outbox;
import io.quorate.runtime.port.NodeContext;
import io.quorate.runtime.recovery.RecoveredState;
import io.quorate.runtime.register.RegisterLimits;
import io.quorate.runtime.register.RegisterReplica;
import io.quorate.runtime.register.RegisterStates;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The groups of write-once registers for which a node is an acceptor.
///
/// Owned by the node's thread.
final class RegisterGroups {
  private final NodeContext context;
  private final Writes writes;
  private final RecordCodec codec;
  private final DiskState disk;
  private final Outbox outbox;
  private final RecoveredState recovery;
  private final Map<Long, RegisterReplica> replicas = new TreeMap<>();

  RegisterGroups(NodeContext context, RecoveredState recovery, NodeLog log, Outbox outbox) {
    this.context = context;
    this.recovery = recovery;
    this.writes = log.writes();
    this.codec = log.codec();
    this.disk = log.disk();
    this.outbox = outbox;
  }

  boolean hosts(long group) {
    return replicas.containsKey(group);
  }

  /// Whether there are none, neither hosted nor in the log.
  boolean isEmpty() {
    return replicas.isEmpty() && recovery.registers().isEmpty();
  }

  RegisterReplica host(long group, Configuration founders, RegisterLimits limits) {
    Optional<RegisterStates> recovered = recovery.registers(group);
    if (recovered.filter(states -> states.acceptors().equals(Configuration.UNKNOWN)).isPresent()) {
      throw new IllegalStateException(
          "the log does not contain the acceptors of the registers in group %d".formatted(group));
    }
    RegisterStates states = recovered.orElseGet(() -> new RegisterStates(founders));
    if (recovered.isEmpty()) {
      writes.add(codec.encodeRegistersCreated(group, founders));
    }
    RegisterReplica replica =
        new RegisterReplica(
            context.self(),
            states,
            limits,
            ProposerOptions.DEFAULT,
            context.random(),
            new OfGroup(group));
    replicas.put(group, replica);
    return replica;
  }

  private final class OfGroup implements RegisterReplica.Environment {
    private final long group;

    OfGroup(long group) {
      this.group = group;
    }

    @Override
    public void send(NodeId to, Bytes register, PaxosMessage message) {
      outbox.send(to, new PeerMessage.Register(group, register, message));
    }

    @Override
    public void persist(Bytes register, PaxosWrite write, Runnable then) {
      writes.add(codec.encode(group, register, write));
      writes.whenDurable(then);
    }

    @Override
    public boolean logIsFull() {
      return disk.isLogFull();
    }
  }

  void receive(NodeId from, PeerMessage.Register message) {
    Optional.ofNullable(replicas.get(message.group()))
        .ifPresent(replica -> replica.receive(from, message.name(), message.message()));
  }

  /// @return when to call again at the latest
  long run(long now) {
    if (replicas.isEmpty()) {
      return Long.MAX_VALUE;
    }
    replicas.values().forEach(replica -> replica.run(now));
    long deadline = Long.MAX_VALUE;
    for (RegisterReplica replica : replicas.values()) {
      deadline = Math.min(deadline, replica.nextDeadline());
    }
    return deadline;
  }

  /// Writes the contents of all registers once more, because their old records will be deleted.
  /// This includes groups that are in the log and not hosted yet.
  void recordAgain() {
    replicas.forEach((group, replica) -> recordAgain(group, replica.states()));
    recovery.registers().forEach(this::recordAgain);
  }

  private void recordAgain(long group, RegisterStates states) {
    writes.add(codec.encodeRegistersCreated(group, states.acceptors()));
    states
        .all()
        .forEach((name, state) ->
            state.writes().forEach(write -> writes.add(codec.encode(group, name, write))));
  }

  void stop() {
    replicas.values().forEach(RegisterReplica::stop);
  }
}

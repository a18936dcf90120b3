package io.quorate.protocol.walk;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Engine;
import io.quorate.protocol.Message;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.Write;
import io.quorate.protocol.scenario.Disk;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// What a random walk needs to know of a protocol.
public interface Rules {
  /// The clock drift in thousandths, if leaders read by lease.
  default OptionalInt driftWithLeases() {
    return OptionalInt.empty();
  }

  /// Whether idle groups become quiescent.
  default boolean quiesces() {
    return false;
  }

  /// When a server with a lost disk may take part again; empty if no disks are lost.
  default Optional<Rebuild.Rule> rebuild() {
    return Optional.empty();
  }

  /// Whether these voters can elect a leader and commit entries.
  default boolean canDecide(Configuration members, Predicate<NodeId> there) {
    return members.isQuorum(there);
  }

  /// The configurations of which a quorum is needed, as far as this engine knows.
  default List<Configuration> needed(Engine engine) {
    return List.of(engine.status().configuration());
  }

  /// The disk of a server before its first start.
  Disk disk(NodeId self, Configuration known);

  /// The first records of a write, which the log may hold after a crash.
  Write part(Write write, RandomGenerator random);

  /// Whether the entry at this index of the engine's log is on its disk.
  boolean isDurable(Engine engine, long index);

  /// The entries from `first` to `last`, each as the last of these writes has it.
  Write read(List<Write> writes, long first, long last);

  /// The disk drops what the engine has dropped. No write is under way.
  void drop(Disk disk, Engine engine);

  /// Checks the invariants of an engine after a step.
  void check(Engine engine);

  /// Everything that a message claims is on the sender's disk.
  void mayLeave(Message message, NodeId to, Disk disk);

  void crashed(NodeId server);

  /// A server with a lost disk has a rebuilt one.
  default void rebuilt(NodeId server, Disk disk) {}

  /// How many leaders there were, one after the other.
  int leaderships();

  /// What all members must have in common at the end.
  Object end(Engine engine);
}

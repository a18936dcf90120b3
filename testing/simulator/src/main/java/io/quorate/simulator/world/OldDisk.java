package io.quorate.simulator.world;

import io.quorate.bytes.system.Age;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.runtime.EngineKind;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.recovery.NewNode;
import io.quorate.store.KvStateMachine;
import io.quorate.wal.Identity;
import io.quorate.wal.memory.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;

/// The disk of a founder whose groups begin at the [Age] of their world. It is written as a restore
/// writes it: each log continues after a snapshot.
public final class OldDisk {
  private final MemoryDisk disk = new MemoryDisk();
  private final Age age;
  private final Settings settings;
  private final Configuration founders;
  private final NewNode node;

  public OldDisk(World world, NodeId self, Configuration founders) {
    this.age = world.age();
    this.settings = world.settings();
    this.founders = founders;
    Identity identity =
        new Identity(World.CLUSTER, self.value(), world.newRandom("disk " + self).nextLong());
    try {
      this.node =
          NewNode.create(
              disk, settings.logOptions(_ -> {}), identity, settings.engineKind(), founders);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Adds a group whose log begins with its first entry.
  public OldDisk addYoung(long group) {
    node.addGroup(group);
    return this;
  }

  /// Adds a keyspace without keys.
  public OldDisk addKeyspace(long group) {
    return add(group, emptyKeys());
  }

  void addKeyspace(ReplicatedGroup group) {
    add(group.number(), emptyKeys(), group.engine(), group.founders());
  }

  private StateMachine<?> emptyKeys() {
    KvStateMachine keys = new KvStateMachine();
    keys.store().skipRevisions(age.revision() - keys.store().revision());
    return keys.withSessions();
  }

  public OldDisk add(long group, StateMachine<?> state) {
    add(group, state, settings.engineKind(), founders);
    return this;
  }

  private void add(long group, StateMachine<?> state, EngineKind engine, Configuration voters) {
    SnapshotHead head = new SnapshotHead(age.term(), age.index(), voters);
    try {
      node.addGroup(group, head, age.uptime().toMillis(), state.view(), engine);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public MemoryDisk finish() {
    try {
      node.finish(Map.of());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return disk.copy();
  }
}

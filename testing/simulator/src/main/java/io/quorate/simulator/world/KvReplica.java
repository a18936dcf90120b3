package io.quorate.simulator.world;

import io.quorate.kv.HashResult;
import io.quorate.kv.KvHash;
import io.quorate.kv.LostValueException;
import io.quorate.kv.UnavailableValueException;
import io.quorate.store.KvGroup;
import java.io.UncheckedIOException;
import java.util.Optional;

/// A replica of a key-value group that the simulation itself has created.
public final class KvReplica extends HostedReplica {
  private final KvGroup group;

  KvReplica(NodeProcess process, Member member, KvGroup group) {
    super(process, Optional.of(member), group.group());
    this.group = group;
  }

  public KvGroup group() {
    return group;
  }

  /// A hash over the whole content of the store. This reads all keys.
  public HashResult hash() {
    return group.replica().store().view().hash(0);
  }

  /// Whether no value is damaged. This reads all of them.
  boolean isReadable() {
    try {
      return hash() instanceof KvHash;
    } catch (LostValueException | UnavailableValueException | UncheckedIOException _) {
      return false;
    }
  }
}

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

  /// A hash over the whole content of the store; empty if a value is damaged. This reads all keys.
  Optional<HashResult> hash() {
    try {
      return Optional.of(group.replica().store().view().hash(0));
    } catch (LostValueException | UnavailableValueException | UncheckedIOException _) {
      return Optional.empty();
    }
  }

  /// Whether no value is damaged, as far as it is not in a cache. This reads all of them.
  boolean isReadable() {
    return hash().filter(KvHash.class::isInstance).isPresent();
  }
}

package io.quorate.server.keyspace;

import io.quorate.kv.KvError;
import io.quorate.kv.KvOperation;
import io.quorate.kv.StorageGrowth;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.Quota;
import io.quorate.store.KvGroup;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// The space that the keys of a keyspace take on this server, and its limits: the keyspace's quota,
/// and the memory of the server.
///
/// Thread-safe, where methods do not say otherwise.
public final class KeyspaceSize {
  private final KeyspaceEntry entry;
  private final KvGroup keys;
  private final StoreMemory memory;
  private final SpaceRefusals refusals;
  private final Backpressure backpressure;

  /// @param memory shared by all keyspaces of the server
  KeyspaceSize(KeyspaceEntry entry, KvGroup keys, StoreMemory memory, LongSupplier now) {
    this.entry = entry;
    this.keys = keys;
    this.memory = memory;
    this.refusals = new SpaceRefusals(keys, growth -> allows(growth) || awaitsSnapshot(growth));
    this.backpressure = new Backpressure(this::awaitsSnapshot, now);
  }

  public Quota quota() {
    return entry.quota();
  }

  /// Bytes that count against the quota, as applied by this node.
  public long bytesInUse() {
    return keys.replica().bytesInUse();
  }

  /// The size to report as that of etcd's database: the bytes in use, but at least one. etcd's
  /// database is never empty, and programs divide by its size.
  public long databaseSize() {
    return Math.max(1, bytesInUse());
  }

  /// Whether the quota and the memory allow this keyspace to grow by so many bytes. If not, the
  /// caller refuses a request.
  public boolean hasRoomFor(long growth) {
    boolean hasRoom = allows(growth);
    if (!hasRoom) {
      refusals.add(growth);
    }
    return hasRoom;
  }

  /// The limit for the memory of all keyspaces.
  long memoryMax() {
    return memory.limit().bytes();
  }

  /// Whether that limit is reached, or will be soon.
  boolean lacksMemory() {
    return memory.shortage().isPresent();
  }

  private boolean allows(long growth) {
    return quota().allows(growth, bytesInUse()) && memory.allows(growth);
  }

  private boolean awaitsSnapshot(long growth) {
    return memory.awaitsSnapshot(growth) && quota().allows(growth, bytesInUse());
  }

  /// Passes on the reason to refuse a request without submitting it, or empty. That happens at
  /// once, unless the request has to wait for the disk ([Backpressure]). As in etcd, the quota is
  /// checked before the request is validated.
  public void admit(KvOperation request, Consumer<Optional<KvError>> then) {
    long growth = StorageGrowth.of(request);
    backpressure.pass(
        growth,
        () -> then.accept(hasRoomFor(growth) ? Optional.empty() : Optional.of(KvError.NO_SPACE)));
  }

  Backpressure backpressure() {
    return backpressure;
  }

  /// Whether requests of ordinary size are refused now, or will be soon.
  boolean isNearLimit() {
    return quota().isReached(bytesInUse()) || memory.shortage().isPresent();
  }

  /// As [StoreMemory#shortage], for the keyspace's own quota.
  Optional<String> shortage() {
    long used = bytesInUse();
    return quota().isReached(used)
        ? Optional.of(
            "keyspace %s takes %,d bytes of its quota of %,d; delete keys, then compact"
                .formatted(entry.name(), used, quota().bytes()))
        : Optional.empty();
  }

  /// Begins to check whether recent refusals were right. To be called regularly, on the node's
  /// thread.
  public void confirmRefusals() {
    refusals.confirm();
  }

  /// Grows whenever refusals were right. Called on the node's thread.
  long confirmedRefusals() {
    return refusals.confirmed();
  }
}

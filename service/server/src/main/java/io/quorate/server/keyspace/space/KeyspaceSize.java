package io.quorate.server.keyspace.space;

import io.quorate.bytes.SizeText;
import io.quorate.kv.KvError;
import io.quorate.kv.KvOperation;
import io.quorate.kv.state.StorageGrowth;
import io.quorate.memory.Account;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.Quota;
import io.quorate.store.KvGroup;
import java.util.Optional;

/// The space that the keys of a keyspace take on this server, and its limits: the keyspace's quota,
/// the disks, and the account for resident memory. Every write that adds data asks [#hasRoomFor].
/// Changed pages need no check, because the replica bounds them when it applies the write.
///
/// Thread-safe, where methods do not say otherwise.
public final class KeyspaceSize {
  private final String name;
  private final String remedy;
  private final KvGroup keys;
  private final Account resident;
  private final SpaceRefusals refusals;
  private volatile Quota quota;
  private volatile boolean sharesMemory;
  private volatile boolean outgrowsDisks;

  /// @param resident shared by all keyspaces of the server
  public KeyspaceSize(KeyspaceEntry entry, KvGroup keys, Account resident) {
    this.name = entry.name();
    this.remedy =
        entry.kind() == KeyspaceEntry.Kind.ZNODES
            ? "delete znodes with a ZooKeeper client, or raise the quota with 'quorate keyspace update'"
            : "delete keys, then compact, or raise the quota";
    this.quota = entry.quota();
    this.keys = keys;
    this.resident = resident;
    this.refusals = new SpaceRefusals(keys, this::quota, this::allows);
  }

  public Quota quota() {
    return quota;
  }

  public void setQuota(Quota changed) {
    quota = changed;
  }

  /// Sets whether the server has other keyspaces that need resident memory.
  public void setSharesMemory(boolean shares) {
    sharesMemory = shares;
  }

  /// Sets whether the room on the disks of its voters is kept for keyspaces that grow less.
  public void setOutgrowsDisks(boolean outgrows) {
    outgrowsDisks = outgrows;
  }

  public boolean outgrowsDisks() {
    return outgrowsDisks;
  }

  /// What this keyspace leaves free of the resident memory: an eighth of what it holds. So the
  /// largest keyspace is refused first, and smaller ones can still grow.
  public long residentReserve() {
    return sharesMemory ? keys.replica().residentBytes() / 8 : 0;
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

  /// Whether the quota, the disks and the memory allow this keyspace to grow by so many bytes. If
  /// not, the caller refuses a request.
  public boolean hasRoomFor(long growth) {
    if (outgrowsDisks && growth > 0) {
      return false; // raises no alarm, which would outlast the shortage
    }
    boolean hasRoom = allows(growth);
    if (!hasRoom) {
      refusals.add(growth);
    }
    return hasRoom;
  }

  private boolean allows(long growth) {
    return quota().allows(growth, bytesInUse())
        && (growth == 0 || growth <= resident.room() - residentReserve());
  }

  /// The reason to refuse a request without submitting it, if there is one. As in etcd, the quota
  /// is checked before the request is validated.
  public Optional<KvError> objectionTo(KvOperation request) {
    return hasRoomFor(StorageGrowth.of(request)) ? Optional.empty() : Optional.of(KvError.NO_SPACE);
  }

  /// Whether the account for resident memory refuses requests of ordinary size, or will soon.
  public static boolean isNearlyFull(Account resident) {
    return isNearlyFull(resident, 0);
  }

  /// The same for a keyspace with this [reserve][#residentReserve].
  static boolean isNearlyFull(Account resident, long reserve) {
    return new Quota(resident.bytesMax()).isReached(resident.bytes() + reserve);
  }

  /// Whether requests of ordinary size are refused now, or will be soon.
  public boolean isNearLimit() {
    return quota().isReached(bytesInUse()) || isNearlyFull(resident, residentReserve());
  }

  /// If the keyspace's quota or its part of the memory refuses requests of ordinary size, or will
  /// soon: the reason and a remedy, for operators.
  public Optional<String> shortage() {
    return memoryShortage().or(this::quotaShortage);
  }

  /// As [#shortage], for its part of the memory alone.
  public Optional<String> memoryShortage() {
    if (isNearlyFull(resident, residentReserve()) && !isNearlyFull(resident)) {
      return Optional.of(
          "keyspace %s takes %s of %s of resident memory, and the rest is kept for other keyspaces; revoke leases, delete keys and compact, or restart the server with more memory: QUORATE_MEMORY=..."
              .formatted(
                  name,
                  SizeText.of(keys.replica().residentBytes()),
                  SizeText.of(resident.bytesMax())));
    }
    return Optional.empty();
  }

  /// As [#shortage], for the quota alone.
  public Optional<String> quotaShortage() {
    long used = bytesInUse();
    return quota().isReached(used)
        ? Optional.of(
            "keyspace %s takes %s of its quota of %s; %s"
                .formatted(name, SizeText.of(used), SizeText.exact(quota().bytes()), remedy))
        : Optional.empty();
  }

  /// Begins to check whether recent refusals were right. To be called regularly, on the node's
  /// thread.
  public void confirmRefusals() {
    refusals.confirm();
  }

  /// Grows whenever refusals were right. Called on the node's thread.
  public long confirmedRefusals() {
    return refusals.confirmed();
  }
}

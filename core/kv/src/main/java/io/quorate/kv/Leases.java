package io.quorate.kv;

import io.quorate.bytes.Bytes;
import io.quorate.kv.mvcc.KeyTree;
import io.quorate.kv.mvcc.Version;
import io.quorate.kv.tree.Tree;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The leases of a store, and the keys that are attached to them. When they end is decided
/// elsewhere, since a store has no clock.
final class Leases {
  /// The approximate memory that a lease uses, and a key that is attached to one.
  private static final int LEASE_BYTES = 200;

  private static final int KEY_BYTES = 80;

  private final TreeMap<Long, Lease> byId = new TreeMap<>();
  private final TreeMap<Long, Lease> byNumber = new TreeMap<>();

  /// The keys of each lease that has some, by its id.
  private final TreeMap<Long, NavigableSet<Bytes>> keys = new TreeMap<>();

  /// The ids of the sessions of a tree of which only nodes are left. Unlike [#keys], it does not
  /// change while another thread executes a command.
  private final TreeSet<Long> partlyEnded = new TreeSet<>();

  /// The number of leases that were ever granted.
  private long granted;

  /// How often members have taken over the leases.
  private long takeovers;

  private long keyBytes;

  private long attachedKeys;

  /// The lease that had most keys when it last got one.
  private long largest;

  /// The lease that the current command ends.
  private @Nullable Lease ended;

  /// The session of which the current command deletes some keys.
  private @Nullable Lease endedInPart;

  Leases() {}

  /// Restores leases without their keys.
  Leases(long granted, long takeovers) {
    this.granted = granted;
    this.takeovers = takeovers;
  }

  boolean isEmpty() {
    return byId.isEmpty();
  }

  /// Whether a key can be attached to this lease. 0 means none.
  boolean isValid(long lease) {
    return lease == 0 || byId.containsKey(lease);
  }

  @Nullable Lease find(long id) {
    return byId.get(id);
  }

  @Nullable Lease numbered(long number) {
    return byNumber.get(number);
  }

  /// The leases that were granted after this number, in order.
  Collection<Lease> after(long number) {
    return byNumber.tailMap(number, false).values();
  }

  long granted() {
    return granted;
  }

  long takeovers() {
    return takeovers;
  }

  long takeOver() {
    return ++takeovers;
  }

  /// @return whether there was no lease with this id
  boolean grant(long id, long ttl) {
    return !byId.containsKey(id) && add(new Lease(id, ++granted, ttl));
  }

  /// @return whether there was no lease with this id or number
  boolean add(Lease lease) {
    return byId.putIfAbsent(lease.id(), lease) == null
        && byNumber.putIfAbsent(lease.number(), lease) == null;
  }

  /// Detaches all keys of a lease. It exists until the command is [complete][#complete].
  void end(Lease lease) {
    ended = lease;
    NavigableSet<Bytes> attached = keys.remove(lease.id());
    if (attached != null) {
      attached.forEach(key -> keyBytes -= KEY_BYTES + key.length());
      attachedKeys -= attached.size();
    }
  }

  /// Notes that the current command deletes the key of a session, but not all its nodes.
  void endInPart(Lease session) {
    endedInPart = session;
  }

  boolean hasEndedInPart(long id) {
    return partlyEnded.contains(id);
  }

  /// Finds the sessions of a restored tree that have lost their own key, which is their first one.
  void findPartlyEnded() {
    keys.forEach((id, attached) -> {
      if (Tree.isNode(attached.first())) {
        partlyEnded.add(id);
      }
    });
  }

  /// Ends the current command.
  void complete() {
    if (endedInPart != null) {
      partlyEnded.add(endedInPart.id());
      endedInPart = null;
    }
    if (ended != null) {
      partlyEnded.remove(ended.id());
      byId.remove(ended.id());
      byNumber.remove(ended.number());
      ended = null;
    }
  }

  /// Notes that a key has another lease.
  ///
  /// @param before the lease before; 0 for none, as in `after`
  void changed(Bytes key, long before, long after) {
    if (before == after) {
      return;
    }
    if (before != 0) {
      detach(key, before);
    }
    if (after != 0) {
      // A copy, because the key may share the array of its command.
      NavigableSet<Bytes> attached = keys.computeIfAbsent(after, _ -> new TreeSet<>());
      attached.add(Bytes.wrap(key.toArray()));
      if (attached.size() > keyCount(largest)) {
        largest = after;
      }
      keyBytes += KEY_BYTES + key.length();
      attachedKeys++;
    }
  }

  /// Attaches the living keys of a restored store.
  ///
  /// @param unattached gets the versions whose lease does not exist
  void attachKeys(KeyTree restored, Consumer<Version> unattached) {
    if (!restored.hadLeases()) {
      return;
    }
    restored.visitLeased(version -> {
      if (isValid(version.lease())) {
        changed(version.key(), 0, version.lease());
      } else {
        unattached.accept(version);
      }
    });
  }

  private void detach(Bytes key, long lease) {
    NavigableSet<Bytes> attached = keys.get(lease);
    if (attached != null && attached.remove(key)) {
      attachedKeys--;
      keyBytes -= KEY_BYTES + key.length();
      if (attached.isEmpty()) {
        keys.remove(lease);
      }
    }
  }

  /// The number of keys of all leases.
  long keyCount() {
    return attachedKeys;
  }

  /// About how many keys the largest lease has.
  int mostKeys() {
    return largest == 0 ? 0 : keyCount(largest);
  }

  int keyCount(long lease) {
    NavigableSet<Bytes> attached = keys.get(lease);
    return attached == null ? 0 : attached.size();
  }

  /// The keys of a lease in order.
  List<Bytes> keysOf(long lease) {
    NavigableSet<Bytes> attached = keys.get(lease);
    return attached == null ? List.of() : List.copyOf(attached);
  }

  /// The first keys of a lease in order.
  List<Bytes> firstKeysOf(long lease, int countMax) {
    NavigableSet<Bytes> attached = keys.get(lease);
    return attached == null ? List.of() : attached.stream().limit(countMax).toList();
  }

  long footprint() {
    return (long) LEASE_BYTES * byId.size() + keyBytes;
  }

  /// Everything except the keys, which the versions in a snapshot tell.
  ///
  /// @param granted the number of leases that were ever granted
  /// @param takeovers how often members have taken over the leases
  record Snapshot(long granted, long takeovers, List<Lease> leases) {
    static final Snapshot NONE = new Snapshot(0, 0, List.of());

    /// Whether there was never a lease.
    boolean isEmpty() {
      return granted == 0 && takeovers == 0;
    }
  }

  /// Takes time proportional to the number of leases.
  Snapshot snapshot() {
    return new Snapshot(granted, takeovers, List.copyOf(byId.values()));
  }
}

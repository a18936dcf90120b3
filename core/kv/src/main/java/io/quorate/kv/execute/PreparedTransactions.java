package io.quorate.kv.execute;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KeyAccess;
import io.quorate.kv.KeyRange;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvOperation;
import io.quorate.kv.ReadSetEntry;
import io.quorate.kv.TransactionPart;
import io.quorate.kv.mvcc.LeaseIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The prepared transactions of a store and their locks: shared ones on what they have read,
/// exclusive ones on what they write. Requests never wait for a lock here; they are refused.
///
/// | transaction | read set | writes | a request that puts `a` | a request that puts `b` |
/// | --- | --- | --- | --- | --- |
/// | t1, prepared | `a` | `b` | refused | refused |
/// | t2 | `a` | `c` | can be prepared, too | |
///
/// Locks on single keys are found by key. Locks on ranges are few, and all of them are checked.
public final class PreparedTransactions {
  private record Lock(Bytes holder, KeyAccess access) {}

  private final TreeMap<Bytes, Command.Prepare> byId = new TreeMap<>();
  private final TreeMap<Bytes, List<Lock>> onKeys = new TreeMap<>();
  private final List<Lock> onRanges = new ArrayList<>();

  /// The memory that the transactions use, counted as for versions ([KeyValue#footprint]).
  private long footprint;

  /// Returns all of them in the order of their ids.
  private @Nullable List<Command.Prepare> list = List.of();

  public boolean isEmpty() {
    return byId.isEmpty();
  }

  Command.@Nullable Prepare get(Bytes transaction) {
    return byId.get(transaction);
  }

  public boolean contains(Bytes transaction) {
    return byId.containsKey(transaction);
  }

  /// What they take in memory, counted as the versions of keys are ([KeyValue#footprint]).
  public long footprint() {
    return footprint;
  }

  private static long footprint(TransactionPart part) {
    long sum = 0;
    for (ReadSetEntry read : part.readSet()) {
      sum += KeyValue.footprint(read.key(), read.rangeEnd());
    }
    for (KvOperation.Write write : part.writes()) {
      sum +=
          switch (write) {
            case Command.Put put -> KeyValue.footprint(put.key(), put.value());
            case Command.DeleteRange delete -> KeyValue.footprint(delete.key(), delete.rangeEnd());
          };
    }
    return sum;
  }

  /// All of them, in the order of their names.
  public List<Command.Prepare> list() {
    List<Command.Prepare> known = list;
    if (known == null) {
      known = List.copyOf(byId.values());
      list = known;
    }
    return known;
  }

  /// Adds a transaction with its locks. No other transaction may hold a conflicting lock.
  public void add(Command.Prepare prepare) {
    byId.put(prepare.transaction(), prepare);
    footprint += footprint(prepare.part());
    for (KeyAccess access : KeyAccess.of(prepare.part())) {
      locksOn(access).add(new Lock(prepare.transaction(), access));
    }
    list = null;
  }

  private List<Lock> locksOn(KeyAccess access) {
    return access.isSingle()
        ? onKeys.computeIfAbsent(access.key(), _ -> new ArrayList<>())
        : onRanges;
  }

  /// Releases the locks of a transaction if it is prepared.
  void remove(Bytes transaction) {
    Command.Prepare removed = byId.remove(transaction);
    if (removed != null) {
      footprint -= footprint(removed.part());
      for (KeyAccess access : KeyAccess.of(removed.part())) {
        List<Lock> locks = locksOn(access);
        locks.removeIf(lock -> lock.holder.equals(transaction));
        if (access.isSingle() && locks.isEmpty()) {
          onKeys.remove(access.key());
        }
      }
      list = null;
    }
  }

  /// Returns the transactions with locks that conflict with a request.
  public List<Bytes> lockHolders(KvOperation request) {
    return isEmpty() ? List.of() : lockHolders(KeyAccess.of(request));
  }

  /// Returns the transactions with locks that conflict with any of these accesses.
  List<Bytes> lockHolders(List<KeyAccess> accesses) {
    SortedSet<Bytes> holders = new TreeSet<>();
    for (KeyAccess access : accesses) {
      onRanges.forEach(lock -> addHolder(lock, access, holders));
      onKeysIn(access)
          .values()
          .forEach(locks -> locks.forEach(lock -> addHolder(lock, access, holders)));
    }
    return List.copyOf(holders);
  }

  /// Returns the transactions that prevent the end of a lease: those with locks on its keys, and
  /// those that will attach keys to it.
  List<Bytes> usersOf(long lease, LeaseIndex index) {
    if (isEmpty()) {
      return List.of();
    }
    SortedSet<Bytes> users = new TreeSet<>();
    for (Bytes key = index.next(lease, Bytes.EMPTY); key != null; key = index.next(lease, key)) {
      users.addAll(lockHolders(new Command.DeleteRange(key)));
    }
    byId.forEach((id, prepare) -> {
      if (prepare.part().writes().stream()
          .anyMatch(write -> write instanceof Command.Put put && put.lease() == lease)) {
        users.add(id);
      }
    });
    return List.copyOf(users);
  }

  private static void addHolder(Lock lock, KeyAccess access, SortedSet<Bytes> holders) {
    if (lock.access.conflictsWith(access)) {
      holders.add(lock.holder);
    }
  }

  /// Returns the locks on the keys of an access, and possibly more.
  private Map<Bytes, List<Lock>> onKeysIn(KeyAccess access) {
    if (access.isSingle()) {
      return onKeys.subMap(access.key(), true, access.key(), true);
    }
    Bytes end = KeyRange.end(access.rangeEnd());
    return end.compareTo(access.key()) > 0
        ? onKeys.subMap(access.key(), end)
        : onKeys.tailMap(access.key());
  }
}

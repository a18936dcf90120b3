package io.quorate.simulator.workload;

import io.quorate.bytes.Bytes;
import io.quorate.checker.HistoryRecorder;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.simulator.world.Rule;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// Keys of which two fill a simulated replica's account of changed pages. Groups of them differ
/// only in their last byte. Half of the puts attach a lease; then the lease ends, or a range
/// deletion removes all keys. A value begins with the number of its key.
final class LongKeys implements Workload {
  private static final Rule KEYS_KEEP_THEIR_VALUES = new Rule("KeysKeepTheirValues");

  private static final int KEY_BYTES = 24 << 10;
  private static final int KEYS = 24;
  private static final int KEYS_PER_GROUP = 8;
  private static final Bytes FIRST = Bytes.utf8("l");

  private final List<Bytes> keys = IntStream.range(0, KEYS).mapToObj(LongKeys::key).toList();

  /// The leases that were granted, and whose end was not sent yet.
  private final Queue<Long> granted = new ArrayDeque<>();

  private long lastLease;
  private int puts;

  /// Writes become rarer, so that a long run with many requests stays cheap.
  private int writes;

  private static Bytes key(int number) {
    byte[] key = new byte[KEY_BYTES];
    Arrays.fill(key, FIRST.at(0));
    key[1] = (byte) (number / KEYS_PER_GROUP);
    key[KEY_BYTES - 1] = (byte) number;
    return Bytes.wrap(key);
  }

  @Override
  public void useIdsAfter(long id) {
    lastLease = id;
  }

  @Override
  public Behaviour client() {
    return this::next;
  }

  /// A put has its key in the log of changes, in both trees and in a new bound of each. The heads
  /// on its two paths take up to four times as much as the key.
  @Override
  public long longKeyBytes() {
    return 9L * KEY_BYTES;
  }

  /// The heads of all keys fit, so a deletion may find all its pages in memory.
  @Override
  public long cacheBytes() {
    return 4 << 20;
  }

  private Request next(String tag, RandomGenerator random) {
    if (random.nextInt(3 + writes) > 0) {
      Bytes key = random.nextInt(10) == 0 ? keys.get(random.nextInt(KEYS)) : FIRST;
      return new Request.Read(new KvOperation.Range(key, Bytes.EMPTY), this::check);
    }
    writes++;
    if (granted.isEmpty()) {
      long lease = ++lastLease;
      return new Request.Change(new Command.GrantLease(lease, 1000), _ -> granted.add(lease));
    }
    if (++puts % (KEYS + 1) > 0) {
      int number = puts * 7 % KEYS;
      Bytes value = Bytes.utf8((char) number + tag);
      long lease = random.nextBoolean() ? granted.element() : 0;
      return new Request.Change(
          new Command.Put(keys.get(number), value, lease, false, false, false), _ -> {});
    }
    return new Request.Change(
        random.nextBoolean()
            ? new Command.RevokeLease(granted.remove())
            : new Command.DeleteRange(FIRST, Bytes.utf8("m" + tag), false),
        _ -> {});
  }

  private void check(KvResponse.Range found) {
    for (KeyValue kv : found.kvs()) {
      KEYS_KEEP_THEIR_VALUES.require(
          kv.key().equals(keys.get(kv.value().at(0))),
          "a read at revision %d finds the value of another key",
          found.revision());
    }
  }

  /// The models of the keys know no leases. Each read is checked when it ends.
  @Override
  public void check(HistoryRecorder history, long firstRevision) {}

  @Override
  public void checkStaleReads(HistoryRecorder history) {}
}

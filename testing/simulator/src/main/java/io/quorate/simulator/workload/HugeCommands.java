package io.quorate.simulator.workload;

import io.quorate.bytes.Bytes;
import io.quorate.checker.HistoryRecorder;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.SortOrder;
import io.quorate.kv.SortTarget;
import io.quorate.simulator.world.Rule;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// Commands that change several times as many pages as a simulated replica may hold. Txns attach
/// batches of scattered keys to a lease; then the lease ends, or a range deletion removes all keys.
/// A reader must never see a part of a batch.
final class HugeCommands implements Workload {
  private static final Rule COMMANDS_ARE_ATOMIC = new Rule("CommandsAreAtomic");

  private static final int BATCH_KEYS = 30;
  private static final int BATCHES_PER_LEASE = 12;
  private static final int KEY_BYTES = 120;
  private static final Bytes FIRST = Bytes.utf8("huge/");
  private static final Bytes END = Bytes.utf8("huge0");

  private static final KvOperation.Range COUNT =
      new KvOperation.Range(
          FIRST, END, 0, 0, SortOrder.NONE, SortTarget.KEY, false, false, true, 0, 0, 0, 0);

  /// The leases that were granted, and whose end was not sent yet.
  private final Queue<Long> granted = new ArrayDeque<>();

  private long lastLease;
  private int batches;

  /// Writes become rarer, so that a long run with many requests stays cheap.
  private int writes;

  @Override
  public void useIdsAfter(long id) {
    lastLease = id;
  }

  @Override
  public Behaviour client() {
    return this::next;
  }

  private Request next(String tag, RandomGenerator random) {
    if (random.nextInt(3 + writes) > 0) {
      return new Request.Read(COUNT, HugeCommands::check);
    }
    writes++;
    if (granted.isEmpty()) {
      long lease = ++lastLease;
      return new Request.Change(new Command.GrantLease(lease, 1000), _ -> granted.add(lease));
    }
    if (++batches % (BATCHES_PER_LEASE + 1) > 0) {
      return new Request.Change(batch(tag, granted.element()), _ -> {});
    }
    long lease = granted.remove();
    if (random.nextInt(3) > 0) {
      return new Request.Change(new Command.RevokeLease(lease), _ -> {});
    }
    List<KvOperation> operations =
        List.of(
            new Command.DeleteRange(FIRST, END, true),
            new KvOperation.Range(Bytes.utf8(tag), Bytes.EMPTY));
    return new Request.Change(new Command.Txn(List.of(), operations, List.of()), _ -> {});
  }

  private static Command batch(String tag, long lease) {
    List<KvOperation> puts =
        IntStream.range(0, BATCH_KEYS)
            .mapToObj(i ->
                Bytes.utf8(
                    ("huge/" + i + "/" + tag + "/" + "k".repeat(KEY_BYTES))
                        .substring(0, KEY_BYTES)))
            .<KvOperation>map(key -> new Command.Put(key, Bytes.EMPTY, lease, false, false, false))
            .toList();
    return new Command.Txn(List.of(), puts, List.of());
  }

  private static void check(KvResponse.Range found) {
    COMMANDS_ARE_ATOMIC.require(
        found.count() % BATCH_KEYS == 0,
        "a read at revision %d counts %d keys",
        found.revision(),
        found.count());
  }

  /// The models of the keys know no leases. Each read is checked when it ends.
  @Override
  public void check(HistoryRecorder history, long firstRevision) {}

  @Override
  public void checkStaleReads(HistoryRecorder history) {}
}

package io.quorate.kv.plan;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.Compare;
import io.quorate.kv.KeyRange;
import io.quorate.kv.KvOperation;
import io.quorate.kv.SortTarget;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.KeyMap;
import io.quorate.kv.mvcc.Version;
import io.quorate.kv.range.RangeRead;
import io.quorate.kv.tree.TreeChange;
import io.quorate.kv.tree.TreeRequest;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Checks the stored values that a command or a read needs, for example whether all of them are in
/// memory, so that it can be executed without waiting for a disk.
///
/// Most commands need none. Otherwise this takes time proportional to the number of values.
public final class NeededValues {
  private final KeyMap keys;
  private final Supplier<ChangeLog.View> log;
  private final Predicate<Version> condition;

  /// @param condition for the version of each value
  public NeededValues(KeyMap keys, Supplier<ChangeLog.View> log, Predicate<Version> condition) {
    this.keys = keys;
    this.log = log;
    this.condition = condition;
  }

  /// If the compares of a txn need values, both branches count.
  public boolean allMatch(KvOperation request) {
    return !mayNeedValues(request) || allMatch(request, deletedMax(request));
  }

  /// For a read of one key at the current revision.
  ///
  /// @param newest null if the key has no version
  public boolean allMatch(KvOperation.Range read, @Nullable Version newest) {
    return newest == null || newest.isDeletion() || !needsCurrentValues(read) || matches(newest);
  }

  private static boolean needsCurrentValues(KvOperation.Range range) {
    return !range.countOnly() && (!range.keysOnly() || range.sortTarget() == SortTarget.VALUE);
  }

  /// Decides from the request alone, which costs less than its compares.
  private static boolean mayNeedValues(KvOperation request) {
    return switch (request) {
      case Command.Put put -> put.ignoreValue() || put.prevKv();
      case Command.DeleteRange delete -> delete.prevKv();
      case KvOperation.Range _ -> true;
      case Command.Txn txn ->
          comparesValues(txn) || mayNeedValues(txn.success()) || mayNeedValues(txn.failure());
      case KvOperation.Empty _ -> false;
    };
  }

  private static boolean mayNeedValues(List<KvOperation> ops) {
    for (int i = 0; i < ops.size(); i++) {
      if (mayNeedValues(ops.get(i))) {
        return true;
      }
    }
    return false;
  }

  private static boolean comparesValues(Command.Txn txn) {
    for (int i = 0; i < txn.compares().size(); i++) {
      if (txn.compares().get(i).needsValue()) {
        return true;
      }
    }
    return false;
  }

  /// Only the operations that will run count, and no compares.
  public boolean allMatch(TxnPlan plan) {
    List<KvOperation> ops = plan.flat();
    long deleted = deletedMax(ops);
    return allMatch(ops, deleted);
  }

  /// Only the values that puts keep count. The others are only needed for the answer.
  public boolean allKeptMatch(List<? extends KvOperation> ops) {
    return ops.stream()
        .allMatch(
            op -> !(op instanceof Command.Put put) || !put.ignoreValue() || matches(put.key()));
  }

  /// Only a change of permissions needs a value, for its answer.
  public boolean allMatch(Command.ChangeTree change) {
    for (TreeRequest request : change.requests()) {
      for (TreeChange each : request.changes()) {
        if (each instanceof TreeChange.SetAcl && !matches(Bytes.utf8(each.path()))) {
          return false;
        }
      }
    }
    return true;
  }

  /// @param deletedMax so many keys may have been deleted before. Then a range with a limit can
  ///   return later ones
  private boolean allMatch(KvOperation request, long deletedMax) {
    return switch (request) {
      case Command.Put put -> !mayNeedValues(put) || matches(put.key());
      case Command.DeleteRange delete ->
          !mayNeedValues(delete) || allMatch(delete.key(), delete.rangeEnd());
      case KvOperation.Range range -> allMatch(range, RangeRead.fetchMax(range) + deletedMax);
      case Command.Txn txn -> allMatch(txn, deletedMax);
      case KvOperation.Empty _ -> true;
    };
  }

  private boolean allMatch(Command.Txn txn, long deletedMax) {
    if (!TxnPlan.holdWithoutValues(txn, keys, log.get())) {
      return allMatch(txn.failure(), deletedMax);
    }
    for (Compare compare : txn.compares()) {
      if (compare.needsValue() && !allMatch(compare.key(), compare.rangeEnd())) {
        return false;
      }
    }
    return allMatch(txn.success(), deletedMax)
        && (!comparesValues(txn) || allMatch(txn.failure(), deletedMax));
  }

  private boolean allMatch(List<KvOperation> ops, long deletedMax) {
    for (KvOperation op : ops) {
      if (!allMatch(op, deletedMax)) {
        return false;
      }
    }
    return true;
  }

  private long deletedMax(List<KvOperation> ops) {
    long count = 0;
    for (KvOperation op : ops) {
      count += deletedMax(op);
    }
    return count;
  }

  private long deletedMax(KvOperation request) {
    return switch (request) {
      case Command.DeleteRange delete ->
          KeyRange.isSingle(delete.rangeEnd())
              ? 1
              : keys.count(delete.key(), KeyRange.end(delete.rangeEnd()));
      case Command.Txn txn -> deletedMax(txn.success()) + deletedMax(txn.failure());
      case Command.Put _, KvOperation.Range _, KvOperation.Empty _ -> 0;
    };
  }

  /// @param max so many keys are enough
  private boolean allMatch(KvOperation.Range range, long max) {
    if (range.countOnly()) {
      return true;
    }
    if (range.revision() <= 0) {
      return !needsCurrentValues(range) || allMatch(range.key(), range.rangeEnd(), max);
    }
    if (KeyRange.isSingle(range.rangeEnd())) {
      Version newest = keys.get(range.key());
      return matches(newest == null ? null : newest.visibleAt(range.revision()));
    }
    boolean[] allMatch = {true};
    keys.visit(
        range.key(),
        KeyRange.end(range.rangeEnd()),
        newest -> allMatch[0] = matches(newest.visibleAt(range.revision())));
    return allMatch[0];
  }

  private boolean allMatch(Bytes key, Bytes rangeEnd) {
    return allMatch(key, rangeEnd, Long.MAX_VALUE);
  }

  /// @param max so many keys are enough
  private boolean allMatch(Bytes key, Bytes rangeEnd, long max) {
    if (KeyRange.isSingle(rangeEnd)) {
      return matches(key);
    }
    boolean[] allMatch = {true};
    long[] left = {max};
    keys.visitLiving(
        key,
        KeyRange.end(rangeEnd),
        version -> {
          allMatch[0] = matches(version);
          return allMatch[0] && --left[0] > 0;
        });
    return allMatch[0];
  }

  private boolean matches(Bytes key) {
    return matches(keys.living(key));
  }

  private boolean matches(@Nullable Version version) {
    return version == null || condition.test(version);
  }
}

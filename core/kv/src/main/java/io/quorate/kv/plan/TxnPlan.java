package io.quorate.kv.plan;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.Compare;
import io.quorate.kv.KeyRange;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvError;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.RangeResult;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.KeyMap;
import io.quorate.kv.mvcc.Version;
import io.quorate.kv.range.KeysOnly;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Determines which branches of a txn will run.
///
/// All compares, including those of nested txns, are evaluated on the state before the txn. The
/// store also checks in advance whether every operation can succeed. Only then does the first
/// operation run, and none can fail halfway. Otherwise a replica could execute only a part and
/// diverge from the others.
///
/// @param ops the operations of the branch that will run
/// @param nested the plans of those operations that are txns, in order
public record TxnPlan(boolean succeeded, List<KvOperation> ops, List<TxnPlan> nested) {

  /// Executes the operations. One for txns that only read does not need the methods that write.
  public interface Target {
    RangeResult range(KvOperation.Range range);

    default KvResponse.Put put(Command.Put put) {
      throw new IllegalStateException("a put in a txn that only reads");
    }

    default KvResponse.DeleteRange delete(Command.DeleteRange delete) {
      throw new IllegalStateException("a deletion in a txn that only reads");
    }
  }

  public static TxnPlan of(Command.Txn txn, KeyMap keys, ChangeLog.View log) {
    boolean succeeded = holdWithoutValues(txn, keys, log) && hold(txn.compares(), true, keys, log);
    List<KvOperation> ops = succeeded ? txn.success() : txn.failure();
    List<TxnPlan> nested = List.of();
    for (int i = 0; i < ops.size(); i++) {
      KvOperation op = ops.get(i);
      if (op instanceof Command.Txn inner) {
        nested = nested.isEmpty() ? new ArrayList<>() : nested;
        nested.add(of(inner, keys, log));
      }
    }
    return new TxnPlan(succeeded, ops, nested);
  }

  /// Whether all compares hold that need no stored value. If not, no value has to be read to know
  /// that the failure branch will run.
  static boolean holdWithoutValues(Command.Txn txn, KeyMap keys, ChangeLog.View log) {
    return hold(txn.compares(), false, keys, log);
  }

  private static boolean hold(
      List<Compare> compares, boolean needValue, KeyMap keys, ChangeLog.View log) {
    for (int i = 0; i < compares.size(); i++) {
      Compare compare = compares.get(i);
      if (compare.needsValue() == needValue && !holds(compare, keys, log)) {
        return false;
      }
    }
    return true;
  }

  private static boolean holds(Compare compare, KeyMap keys, ChangeLog.View log) {
    if (KeyRange.isSingle(compare.rangeEnd())) {
      Version version = keys.living(compare.key());
      return version == null
          ? compare.holdsForNothing()
          : compare.holdsFor(compared(compare, version, log));
    }
    Bytes end = KeyRange.end(compare.rangeEnd());
    if (keys.count(compare.key(), end) == 0) {
      return compare.holdsForNothing();
    }
    boolean[] holds = {true};
    keys.visitLiving(
        compare.key(),
        end,
        version -> holds[0] = compare.holdsFor(compared(compare, version, log)));
    return holds[0];
  }

  private static KeyValue compared(Compare compare, Version version, ChangeLog.View log) {
    return compare.needsValue() ? log.read(version) : KeysOnly.of(version, log);
  }

  /// Returns why the plan cannot run, or null if it can.
  ///
  /// @param leases whether keys can be attached to a lease
  /// @param current the revision before the txn
  public @Nullable KvError refusal(
      KeyMap keys, LongPredicate leases, long current, long compacted) {
    int inner = 0;
    for (int i = 0; i < ops.size(); i++) {
      KvOperation op = ops.get(i);
      KvError refusal =
          switch (op) {
            case KvOperation.Range range -> refusal(range, current, compacted);
            case Command.Put put -> refusal(put, keys, leases);
            case Command.DeleteRange _ -> null;
            case Command.Txn _ -> nested.get(inner++).refusal(keys, leases, current, compacted);
            case KvOperation.Empty _ -> KvError.KEY_NOT_FOUND;
          };
      if (refusal != null) {
        return refusal;
      }
    }
    return null;
  }

  /// Unlike outside of a txn, a negative revision is compared with that of the last compaction, as
  /// in etcd; without a compaction that is -1.
  private static @Nullable KvError refusal(KvOperation.Range range, long current, long compacted) {
    if (range.revision() == 0) {
      return null;
    }
    if (range.revision() > current) {
      return KvError.FUTURE_REVISION;
    }
    return range.revision() < compacted ? KvError.COMPACTED : null;
  }

  /// Returns why a put in a txn cannot run, or null if it can.
  public static @Nullable KvError refusal(Command.Put put, KeyMap keys, LongPredicate leases) {
    boolean needsOld = put.ignoreValue() || put.ignoreLease();
    if (needsOld && keys.living(put.key()) == null) {
      return KvError.KEY_NOT_FOUND;
    }
    return leases.test(put.lease()) ? null : KvError.LEASE_NOT_FOUND;
  }

  /// Returns the operations in order. Those of nested txns take the place of the txn.
  public List<KvOperation> flat() {
    if (nested.isEmpty()) {
      return ops;
    }
    int inner = 0;
    List<KvOperation> flat = new ArrayList<>();
    for (int i = 0; i < ops.size(); i++) {
      KvOperation op = ops.get(i);
      flat.addAll(op instanceof Command.Txn ? nested.get(inner++).flat() : List.of(op));
    }
    return flat;
  }

  /// Runs the operations in order.
  public List<KvResponse.OfOperation> run(Target target) {
    int inner = 0;
    List<KvResponse.OfOperation> responses = new ArrayList<>(ops.size());
    for (int i = 0; i < ops.size(); i++) {
      KvOperation op = ops.get(i);
      responses.add(
          switch (op) {
            case KvOperation.Range range -> expectSuccess(target.range(range));
            case Command.Put put -> target.put(put);
            case Command.DeleteRange delete -> target.delete(delete);
            case Command.Txn _ -> {
              TxnPlan plan = nested.get(inner++);
              yield new KvResponse.Txn(0, plan.succeeded, plan.run(target));
            }
            case KvOperation.Empty _ ->
                throw new IllegalStateException("an empty operation passed the checks");
          });
    }
    return responses;
  }

  private static KvResponse.Range expectSuccess(RangeResult result) {
    return switch (result) {
      case KvResponse.Range response -> response;
      case KvError error ->
          throw new IllegalStateException("an invalid range passed the checks: " + error);
    };
  }
}

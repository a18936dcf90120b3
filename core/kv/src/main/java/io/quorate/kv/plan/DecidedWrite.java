package io.quorate.kv.plan;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.Compare;
import io.quorate.kv.Compare.Operand;
import io.quorate.kv.Compare.Relation;
import io.quorate.kv.KeyRange;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.LostValueException;
import io.quorate.kv.SortOrder;
import io.quorate.kv.SortTarget;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.KeyMap;
import io.quorate.kv.mvcc.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A write that contains what stored values decide about it. So a server without other members can
/// replay its log, with the same votes of transactions, although a value was damaged meanwhile.
///
/// For example, `a` has the value `1` since revision 7. Then the txn "if `a` = `1`, put `b`"
/// becomes:
///
/// | compare | success | failure |
/// | --- | --- | --- |
/// | `a` was modified at revision 7 | txn: put `b` | the original txn |
///
/// The failure branch runs if `a` has changed before the command is executed.
///
/// If the txn contains others, reads follow it in both branches. So the number of responses shows
/// whether they are those of the original txn ([#answer]).
public final class DecidedWrite {
  private final KeyMap keys;
  private final ChangeLog.View log;

  /// What the write deletes, whichever branches run.
  private final List<Command.DeleteRange> deletions = new ArrayList<>();

  /// Hold as long as the values that were read are the present ones.
  private final List<Compare> conditions = new ArrayList<>();

  private DecidedWrite(KeyMap keys, ChangeLog.View log) {
    this.keys = keys;
    this.log = log;
  }

  /// Returns a txn that does the same as a write. Empty if no value decides about it.
  ///
  /// @throws LostValueException if a value that decides about it is lost
  public static Optional<Command.Txn> of(KvOperation write, KeyMap keys, ChangeLog.View log) {
    DecidedWrite decided = new DecidedWrite(keys, log);
    KvOperation same =
        switch (write) {
          case Command.Put put -> decided.withValue(put);
          case Command.Txn txn when depth(txn) < KvCodec.DEPTH_MAX -> {
            decided.addDeletions(txn);
            yield decided.withoutValues(txn);
          }
          case Command.Txn _, Command.DeleteRange _, KvOperation.Range _, KvOperation.Empty _ ->
              write;
        };
    if (decided.conditions.isEmpty()) {
      return Optional.empty();
    }
    List<KvOperation> success = new ArrayList<>(List.of(same));
    List<KvOperation> failure = new ArrayList<>(List.of(write));
    KvOperation.Range further = countOf(decided.conditions.getFirst().key());
    for (int i = 1; i < responses(write); i++) {
      success.add(further);
      failure.add(further);
    }
    return Optional.of(new Command.Txn(decided.conditions, success, failure));
  }

  private static int depth(Command.Txn txn) {
    return 1
        + Stream.concat(txn.success().stream(), txn.failure().stream())
            .mapToInt(op -> op instanceof Command.Txn nested ? depth(nested) : 0)
            .max()
            .orElse(0);
  }

  private static KvOperation.Range countOf(Bytes key) {
    return new KvOperation.Range(
        key, Bytes.EMPTY, 0, 0, SortOrder.NONE, SortTarget.KEY, false, false, true, 0, 0, 0, 0);
  }

  /// The number of responses to the txn that [#of] returns. If the write contains txns, it never
  /// has that number itself.
  private static int responses(KvOperation write) {
    int count = 1;
    if (write instanceof Command.Txn txn && containsTxns(txn)) {
      while (count == txn.success().size() || count == txn.failure().size()) {
        count++;
      }
    }
    return count;
  }

  private static boolean containsTxns(Command.Txn txn) {
    return txn.success().stream().anyMatch(Command.Txn.class::isInstance)
        || txn.failure().stream().anyMatch(Command.Txn.class::isInstance);
  }

  private void addDeletions(Command.Txn txn) {
    Stream.concat(txn.success().stream(), txn.failure().stream())
        .forEach(op -> {
          if (op instanceof Command.DeleteRange delete) {
            deletions.add(delete);
          } else if (op instanceof Command.Txn nested) {
            addDeletions(nested);
          }
        });
  }

  private Command.Txn withoutValues(Command.Txn txn) {
    if (!TxnPlan.holdWithoutValues(txn, keys, log)) {
      return new Command.Txn(txn.compares(), txn.success(), withValues(txn.failure()));
    }
    List<Compare> others = new ArrayList<>();
    for (Compare compare : txn.compares()) {
      if (!compare.needsValue()) {
        others.add(compare);
      } else if (!holds(compare)) {
        Compare never = new Compare(compare.key(), Relation.LESS, new Operand.Version(0));
        return new Command.Txn(List.of(never), List.of(), withValues(txn.failure()));
      }
    }
    return new Command.Txn(others, withValues(txn.success()), txn.failure());
  }

  /// Whether a compare of values holds. Adds the conditions under which this stays so.
  private boolean holds(Compare compare) {
    if (KeyRange.isSingle(compare.rangeEnd())) {
      Version version = keys.living(compare.key());
      conditions.add(isModifiedAt(compare.key(), version == null ? 0 : version.revision()));
      return version == null ? compare.holdsForNothing() : compare.holdsFor(log.read(version));
    }
    List<Version> found = new ArrayList<>(); // the first key, the newest one, and one that fails
    keys.visitLiving(
        compare.key(),
        KeyRange.end(compare.rangeEnd()),
        version -> {
          if (found.isEmpty()) {
            found.addAll(List.of(version, version));
          } else if (version.revision() > found.get(1).revision()) {
            found.set(1, version);
          }
          boolean holds = compare.holdsFor(log.read(version));
          if (!holds) {
            found.add(version);
          }
          return holds;
        });
    if (found.size() == 3) {
      conditions.add(isModifiedAt(found.get(2).key(), found.get(2).revision()));
      return false;
    }
    long newest = found.isEmpty() ? 0 : found.get(1).revision();
    Operand later = new Operand.ModRevision(newest + 1);
    conditions.add(new Compare(compare.key(), compare.rangeEnd(), Relation.LESS, later));
    if (found.isEmpty()) {
      return compare.holdsForNothing();
    }
    // Without any key it would not hold.
    conditions.add(isModifiedAt(found.getFirst().key(), found.getFirst().revision()));
    return true;
  }

  private static Compare isModifiedAt(Bytes key, long revision) {
    return new Compare(key, Relation.EQUAL, new Operand.ModRevision(revision));
  }

  private List<KvOperation> withValues(List<KvOperation> ops) {
    return ops.stream()
        .map(op ->
            switch (op) {
              case Command.Put put when !isDeleted(put.key()) -> withValue(put);
              case Command.Txn txn -> withoutValues(txn);
              case Command.Put _, Command.DeleteRange _, KvOperation.Range _, KvOperation.Empty _ ->
                  op;
            })
        .toList();
  }

  /// Whether the write may also delete a key that it puts; [RequestCheck] allows that in some
  /// cases. The put may come after the deletion, and keeps nothing then.
  private boolean isDeleted(Bytes key) {
    return deletions.stream()
        .anyMatch(delete -> {
          Bytes end = KeyRange.end(delete.rangeEnd());
          return KeyRange.isSingle(delete.rangeEnd())
              ? key.equals(delete.key())
              : key.compareTo(delete.key()) >= 0 && (end.isEmpty() || key.compareTo(end) < 0);
        });
  }

  private Command.Put withValue(Command.Put put) {
    Version version = put.ignoreValue() ? keys.living(put.key()) : null;
    if (version == null) {
      return put;
    }
    conditions.add(isModifiedAt(put.key(), version.revision()));
    return new Command.Put(
        put.key(), log.read(version).value(), put.lease(), put.prevKv(), false, put.ignoreLease());
  }

  /// Returns the answer to a write.
  ///
  /// @param response to the write, or to the txn that `KvView.decided` has returned for it
  public static KvResponse answer(KvOperation write, KvResponse response) {
    if (!(response instanceof KvResponse.Txn outer)
        || outer.responses().size() != responses(write)) {
      return response;
    }
    KvResponse.OfOperation first = outer.responses().getFirst();
    if (write instanceof Command.Put) {
      return first;
    }
    return write instanceof Command.Txn
            && first instanceof KvResponse.Txn(_, var succeeded, var responses)
        ? new KvResponse.Txn(outer.revision(), succeeded, responses)
        : response;
  }
}

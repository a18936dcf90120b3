package io.quorate.kv.execute;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.Conflict;
import io.quorate.kv.KeyAccess;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvError;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.Lease;
import io.quorate.kv.LostValueException;
import io.quorate.kv.ReadSetEntry;
import io.quorate.kv.TransactionPart;
import io.quorate.kv.WriteFence;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.KeyTree;
import io.quorate.kv.mvcc.Version;
import io.quorate.kv.plan.NeededValues;
import io.quorate.kv.plan.TxnPlan;
import io.quorate.kv.tree.Tree;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decides what each command does, and lets a [KvWriter] do it. A command that is refused changes
/// nothing.
public final class CommandExecution {
  /// So many revisions of a tree can still be read, for watches that are behind.
  private static final int TREE_HISTORY = 5_000;

  private final KeyTree keys;
  private final ChangeLog log;
  private final PreparedTransactions preparedTransactions;
  private final Leases leases;
  private final Revisions revisions;
  private final ObsoleteVersions obsolete;
  private final KvWriter writer;
  private final Tree tree;
  private final NeededValues readableValues;

  public CommandExecution(
      KeyTree keys,
      ChangeLog log,
      PreparedTransactions preparedTransactions,
      Leases leases,
      Revisions revisions,
      ObsoleteVersions obsolete,
      KvWriter writer,
      Tree tree) {
    this.keys = keys;
    this.log = log;
    this.preparedTransactions = preparedTransactions;
    this.leases = leases;
    this.revisions = revisions;
    this.obsolete = obsolete;
    this.writer = writer;
    this.tree = tree;
    this.readableValues = new NeededValues(keys, log::view, writer::isReadable);
  }

  public KvResult execute(Command command) {
    if (leases.fences(command)) {
      return WriteFence.REFUSAL;
    }
    return switch (command) {
      case Command.Put put -> unlessLocked(put, () -> apply(put));
      case Command.DeleteRange delete -> unlessLocked(delete, () -> apply(delete));
      case Command.Txn txn -> unlessLocked(txn, () -> apply(txn));
      case Command.Compact compact -> apply(compact);
      case Command.Commit commit -> apply(commit);
      case Command.Prepare prepare -> apply(prepare);
      case Command.Finish finish -> apply(finish);
      case Command.RestoreKeys restore -> apply(restore);
      case Command.RepeatChanges repeat -> apply(repeat);
      case Command.SkipRevisions(var revision) -> skipTo(revision);
      case Command.GrantLease grant -> apply(grant);
      case Command.RevokeLease(var lease) -> end(leases.find(lease));
      case Command.TakeOverLeases() ->
          new KvResponse.TakeOverLeases(revisions.present(), leases.takeOver());
      case Command.ExpireLease(var takeover, var number) ->
          takeover == leases.takeovers() ? end(leases.numbered(number)) : KvError.LEASES_TAKEN_OVER;
      case Command.AttachTreeSession attach -> {
        dropHistoryOfTree();
        yield tree.apply(attach);
      }
      case Command.EndTreeSession end ->
          end.takeover() == 0 || end.takeover() == leases.takeovers()
              ? end(leases.find(end.session()), end.keysMax())
              : KvError.LEASES_TAKEN_OVER;
      case Command.ChangeTree change -> {
        dropHistoryOfTree();
        var _ = readableValues.allMatch(change); // if one is unavailable, this fails
        yield tree.apply(change);
      }
      case Command.RestoreNodes restore -> {
        if (!writer.hasTree()) {
          yield KvError.HAS_OTHER_KEYS;
        }
        dropHistoryOfTree();
        yield tree.apply(restore);
      }
      case Command.DeleteUnusedNodes unused -> tree.apply(unused);
    };
  }

  private KvResult unlessLocked(KvOperation request, Supplier<KvResult> execution) {
    List<Bytes> holders = preparedTransactions.lockHolders(request);
    return holders.isEmpty() ? execution.get() : new Conflict.Locked(holders);
  }

  private KvResult apply(Command.Put put) {
    if (!leases.isValid(put.lease())) {
      return KvError.LEASE_NOT_FOUND; // in a txn, a missing key has precedence
    }
    KvError refusal = TxnPlan.refusal(put, keys, leases::isValid);
    if (refusal != null) {
      return refusal;
    }
    return readableValues.allMatch(put) ? writer.put(put) : executeWithLoss(List.of(put));
  }

  private KvResult apply(Command.DeleteRange delete) {
    return readableValues.allMatch(delete)
        ? writer.delete(delete)
        : executeWithLoss(List.of(delete));
  }

  private KvResult apply(Command.Txn txn) {
    TxnPlan plan;
    try {
      plan = TxnPlan.of(txn, keys, log.view());
    } catch (LostValueException _) {
      return undecidable();
    }
    KvError refusal =
        plan.refusal(keys, leases::isValid, revisions.present(), revisions.compacted());
    if (refusal != null) {
      return refusal;
    }
    if (!readableValues.allMatch(plan)) {
      return executeWithLoss(plan.flat());
    }
    List<KvResponse.OfOperation> responses = plan.run(writer);
    return new KvResponse.Txn(revisions.last(), plan.succeeded(), responses);
  }

  /// Executes operations that need lost values. If only the answer would contain them, the changes
  /// are made: other replicas make them, too, and so did this one if the command is replayed.
  private KvResult executeWithLoss(List<? extends KvOperation> ops) {
    if (!readableValues.allKeptMatch(ops)) {
      return undecidable();
    }
    writer.write(ops);
    return KvError.ANSWER_LOST;
  }

  /// Refuses a command because a lost value decides what it changes. Servers check that before they
  /// submit a put or txn (`KvView.readDecidingValues`). So this one was executed before the value
  /// was damaged, and is replayed now. It keeps its revision, because later commands may compare
  /// revisions.
  private KvError undecidable() {
    revisions.leaveGap();
    return KvError.VALUE_LOST;
  }

  private KvResult apply(Command.Compact compact) {
    if (compact.revision() <= revisions.compacted()) {
      return KvError.COMPACTED;
    }
    if (compact.revision() > revisions.present()) {
      return KvError.FUTURE_REVISION;
    }
    obsolete.add();
    revisions.compact(compact.revision());
    return new KvResponse.Compact(revisions.present());
  }

  /// ZooKeeper has no old versions, and its clients never ask for a compaction. Since that takes a
  /// pass over all keys, it waits for many changes if there are many keys.
  private void dropHistoryOfTree() {
    long history = revisions.present() - revisions.compacted();
    if (history >= 2 * TREE_HISTORY && history >= keys.count(Bytes.EMPTY, Bytes.EMPTY) / 4) {
      var _ = apply(new Command.Compact(revisions.present() - TREE_HISTORY, false));
    }
  }

  /// The revision in the result tells whether the keys are there. Invalid keys change nothing.
  private KvResult apply(Command.RestoreKeys restore) {
    if (restore.afterRevision() == revisions.present() && isValid(restore)) {
      restore.keys().forEach(writer::restore);
      revisions.advanceTo(restore.revision());
      revisions.leaveGap();
      revisions.compact(restore.revision());
    }
    return new KvResponse.Commit(revisions.last());
  }

  private boolean isValid(Command.RestoreKeys restore) {
    long earliest = restore.afterRevision() + 1;
    for (KeyValue kv : restore.keys()) {
      if (kv.key().isEmpty()
          || (kv.key().equals(Tree.MARKER) && !Tree.endsRestoreAt(kv, restore.revision()))
          || kv.version() < 1
          || kv.createRevision() < 1
          || kv.modRevision() < Math.max(earliest, kv.createRevision())
          || !leases.isValid(kv.lease())) {
        return false;
      }
      earliest = kv.modRevision();
    }
    return earliest <= restore.revision();
  }

  /// The revision in the result tells whether the changes are there. Invalid ones change nothing.
  private KvResult apply(Command.RepeatChanges repeat) {
    if (!preparedTransactions.isEmpty()) {
      return lockedByPrepared();
    }
    if (repeat.afterRevision() == revisions.present() && isValid(repeat)) {
      repeat.changes().forEach(writer::repeat);
      revisions.advanceTo(repeat.revision());
      revisions.leaveGap();
    }
    return new KvResponse.Commit(revisions.last());
  }

  private boolean isValid(Command.RepeatChanges repeat) {
    long earliest = repeat.afterRevision() + 1;
    for (KeyValue kv : repeat.changes()) {
      if (kv.key().isEmpty()
          || kv.key().equals(Tree.MARKER)
          || kv.modRevision() < earliest
          || !leases.isValid(kv.lease())) {
        return false;
      }
      earliest = kv.modRevision();
    }
    return earliest <= repeat.revision();
  }

  private Conflict.Locked lockedByPrepared() {
    return new Conflict.Locked(
        preparedTransactions.list().stream().map(Command.Prepare::transaction).toList());
  }

  /// A tree notes the skipped revisions in its marker, for clients that return with one of them.
  private KvResult skipTo(long revision) {
    long last = revisions.present();
    if (revision > last) {
      Version marker = keys.living(Tree.MARKER);
      if (marker != null) {
        KeyValue saved =
            new KeyValue(
                Tree.MARKER,
                Bytes.EMPTY,
                marker.createRevision(),
                marker.revision(),
                marker.version(),
                0);
        writer.restore(Tree.markerAfterRestore(saved, last, revision));
      }
      revisions.advanceTo(revision);
      revisions.leaveGap();
      obsolete.add();
      revisions.compact(revision);
    }
    return new KvResponse.Commit(revisions.last());
  }

  private KvResult apply(Command.GrantLease grant) {
    if (grant.equals(WriteFence.GRANT) && !preparedTransactions.isEmpty()) {
      return lockedByPrepared();
    }
    return leases.grant(grant.lease(), grant.ttl())
        ? new KvResponse.GrantLease(revisions.present())
        : KvError.LEASE_EXISTS;
  }

  private KvResult end(@Nullable Lease lease) {
    if (lease == null) {
      return KvError.LEASE_NOT_FOUND;
    }
    List<Bytes> holders = preparedTransactions.usersOf(lease.id(), keys.leases());
    if (!holders.isEmpty()) {
      return new Conflict.Locked(holders);
    }
    leases.end(lease);
    deleteKeysOf(lease, Long.MAX_VALUE);
    return new KvResponse.RevokeLease(revisions.last());
  }

  /// Ends the session of a tree in parts. Its own key is the first one that is deleted, and without
  /// it there is no session.
  private KvResult end(@Nullable Lease session, int keysMax) {
    if (session == null || !writer.hasTree() || keys.leases().count(session.id()) <= keysMax) {
      return end(session);
    }
    leases.endInPart(session);
    deleteKeysOf(session, keysMax);
    return new KvResponse.RevokeLease(revisions.last());
  }

  /// Deletes the first keys of a lease, one at a time: there may be millions.
  ///
  /// It looks for the next key before a deletion. Afterwards, the search from the deleted key may
  /// begin in a page of other leases, which need not be in memory.
  private void deleteKeysOf(Lease lease, long keysMax) {
    Bytes key = keys.leases().next(lease.id(), Bytes.EMPTY);
    for (long left = keysMax; key != null && left > 0; left--) {
      Bytes next = keys.leases().next(lease.id(), key);
      if (writer.hasTree()) {
        tree.deleteOwned(key);
      } else {
        var _ = writer.delete(new Command.DeleteRange(key));
      }
      key = next;
    }
  }

  // ---- transactions over keyspaces

  private KvResult apply(Command.Commit commit) {
    KvResult refusal = refusal(commit.part());
    if (refusal != null) {
      return refusal;
    }
    if (!readableValues.allKeptMatch(commit.part().writes())) {
      return undecidable();
    }
    writer.write(commit.part().writes());
    return new KvResponse.Commit(revisions.last());
  }

  /// The vote depends on keys and revisions only. A value in a file may be lost when the log is
  /// replayed, and the transaction may be committed by then.
  private KvResult apply(Command.Prepare prepare) {
    if (!preparedTransactions.contains(prepare.transaction())) {
      KvResult refusal = refusal(prepare.part());
      if (refusal != null) {
        return refusal;
      }
      preparedTransactions.add(prepare);
    }
    return new KvResponse.Prepare(revisions.present());
  }

  private KvResult apply(Command.Finish finish) {
    Command.Prepare prepared = preparedTransactions.get(finish.transaction());
    if (prepared == null) {
      return new KvResponse.Finish(revisions.present(), false);
    }
    List<KvOperation.Write> writes =
        finish.commit() ? withoutLost(prepared.part().writes()) : List.<KvOperation.Write>of();
    writer.write(writes);
    preparedTransactions.remove(finish.transaction());
    return new KvResponse.Finish(revisions.last(), true);
  }

  /// Returns the writes of a committed transaction, except for puts that keep a lost value: their
  /// keys stay as they are. Coordinators replace such puts by puts of the value, so only those of
  /// earlier releases prepare them.
  private List<KvOperation.Write> withoutLost(List<KvOperation.Write> writes) {
    List<KvOperation.Write> possible =
        writes.stream().filter(write -> readableValues.allKeptMatch(List.of(write))).toList();
    if (possible.size() < writes.size()) {
      revisions.leaveGap();
    }
    return possible;
  }

  /// Returns why a transaction's part cannot be committed, or null if it can. Its locks preserve
  /// this result.
  public @Nullable KvResult refusal(TransactionPart part) {
    List<Bytes> holders = preparedTransactions.lockHolders(KeyAccess.of(part));
    if (!holders.isEmpty()) {
      return new Conflict.Locked(holders);
    }
    for (ReadSetEntry read : part.readSet()) {
      if (!read.isUnchangedIn(keys)) {
        return new Conflict.Changed(read.key(), read.rangeEnd());
      }
    }
    for (KvOperation.Write write : part.writes()) {
      KvError refusal =
          write instanceof Command.Put put ? TxnPlan.refusal(put, keys, leases::isValid) : null;
      if (refusal != null) {
        return refusal;
      }
    }
    return null;
  }
}

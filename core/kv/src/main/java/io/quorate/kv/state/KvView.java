package io.quorate.kv.state;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.HashResult;
import io.quorate.kv.HistoryEntry;
import io.quorate.kv.KeyDigest;
import io.quorate.kv.KeyRange;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvError;
import io.quorate.kv.KvHash;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.LostValueException;
import io.quorate.kv.RangeResult;
import io.quorate.kv.RangeSize;
import io.quorate.kv.TxnResult;
import io.quorate.kv.execute.Leases;
import io.quorate.kv.execute.LongCommands;
import io.quorate.kv.format.KvHasher;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.ChangeLog.LoggedChange;
import io.quorate.kv.mvcc.KeyTree;
import io.quorate.kv.mvcc.KeyTreeView;
import io.quorate.kv.mvcc.Version;
import io.quorate.kv.plan.DecidedWrite;
import io.quorate.kv.plan.NeededValues;
import io.quorate.kv.plan.TxnPlan;
import io.quorate.kv.plan.VisitedKeys;
import io.quorate.kv.range.PresentKeys;
import io.quorate.kv.range.RangeRead;
import io.quorate.kv.range.TxnReads;
import io.quorate.kv.tree.Tree;
import io.quorate.kv.tree.TreeReader;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The content of a [KvStore] at one moment. Immutable; any thread may read it at any time.
public final class KvView {
  private static final int DIGEST_STEP_BYTES = 2 << 20;

  private final KeyTreeView keys;
  private final ChangeLog.View log;
  private final List<Command.Prepare> prepared;
  private final long revision;
  private final long compactRevision;

  KvView(
      KeyTreeView keys,
      ChangeLog.View log,
      List<Command.Prepare> prepared,
      long revision,
      long compactRevision) {
    this.keys = keys;
    this.log = log;
    this.prepared = prepared;
    this.revision = revision;
    this.compactRevision = compactRevision;
  }

  /// Returns the same view for a read that may be cancelled. Soon after `isCancelled` returns true,
  /// a read of many keys throws a `ReadCancelledException`.
  ///
  /// @param isCancelled is called often, by the reading thread
  public KvView cancelledWhen(BooleanSupplier isCancelled) {
    return new KvView(keys.cancelledWhen(isCancelled), log, prepared, revision, compactRevision);
  }

  /// Whether this is still the content of its store, which has this revision now.
  boolean isOf(long present, long compacted, List<Command.Prepare> stillPrepared) {
    return revision == present && compactRevision == compacted && prepared.equals(stillPrepared);
  }

  /// Identifies the view in `HeldViews`.
  public long number() {
    return keys.number();
  }

  /// The revision of the last change.
  public long revision() {
    return revision;
  }

  /// The revision of the last compaction, -1 if there was none.
  public long compactRevision() {
    return compactRevision;
  }

  /// The transactions that were prepared, in the order of their ids.
  public List<Command.Prepare> prepared() {
    return prepared;
  }

  /// Whether a read takes longer than some milliseconds because it visits many keys.
  public boolean takesLong(KvOperation request) {
    return new VisitedKeys(keys).of(request) >= LongCommands.MANY_KEYS;
  }

  /// Reads keys, at any revision since the last compaction.
  public RangeResult range(KvOperation.Range request) {
    return RangeRead.range(keys, log, revision, compactRevision, request);
  }

  /// Reads the nodes of a [tree][io.quorate.kv.tree.Tree].
  public TreeReader nodes() {
    return new TreeReader(new PresentKeys(keys, () -> log));
  }

  /// Whether the keys are those of a [Tree].
  public boolean hasTree() {
    return keys.living(Tree.MARKER) != null;
  }

  /// Visits a range of several keys in order, including deleted ones, and reads no value. As for
  /// the quota, versions that a compaction has made obsolete count until they are dropped.
  public void visitUsage(Bytes key, Bytes rangeEnd, Consumer<KeyUsage> visitor) {
    keys.visit(
        key,
        KeyRange.end(rangeEnd),
        newest -> {
          visitor.accept(KeyUsage.ofAllVersions(newest));
          return true;
        });
  }

  /// Runs a txn that changes nothing.
  ///
  /// @throws IllegalArgumentException if it is not [read-only][Command.Txn#isReadOnly]
  public TxnResult read(Command.Txn txn) {
    if (!txn.isReadOnly()) {
      throw new IllegalArgumentException("a txn that writes must be replicated through the log");
    }
    TxnPlan plan = TxnPlan.of(txn, keys, log);
    KvError refusal = plan.refusal(keys, KvView::isLease, revision, compactRevision);
    if (refusal != null) {
      return refusal;
    }
    TxnReads reads = new TxnReads(false);
    return new KvResponse.Txn(
        revision,
        plan.succeeded(),
        plan.run(range -> reads.range(keys, log, revision, compactRevision, range)));
  }

  /// Reads the values that decide what a write changes: those that it compares, and those that its
  /// puts keep.
  ///
  /// @throws LostValueException if one of them is lost
  public void readDecidingValues(KvOperation request) {
    List<KvOperation> ops =
        request instanceof Command.Txn txn ? TxnPlan.of(txn, keys, log).flat() : List.of(request);
    var _ =
        new NeededValues(keys, () -> log, version -> log.read(version).modRevision() > 0)
            .allKeptMatch(ops);
  }

  /// Returns a txn that does the same as a write, but needs no stored value to decide what it
  /// changes. Empty if the write needs none, or is too complicated. [DecidedWrite#answer] converts
  /// the answer.
  ///
  /// @throws LostValueException if such a value is lost
  public Optional<Command.Txn> decided(KvOperation write) {
    return DecidedWrite.of(write, keys, log);
  }

  /// The length of a key and its value; that of the key if it does not exist.
  int length(Bytes key) {
    Version version = keys.living(key);
    return version == null ? key.length() : version.length();
  }

  /// The number of keys.
  public int count() {
    return keys.count(Bytes.EMPTY, Bytes.EMPTY);
  }

  /// The number of keys, and the length of their values.
  public RangeSize size() {
    return keys.size();
  }

  /// The number of keys in a range, in logarithmic time. At most 1 for a single key, whether it
  /// exists or not.
  public int count(Bytes key, Bytes rangeEnd) {
    return KeyRange.isSingle(rangeEnd) ? 1 : keys.count(key, KeyRange.end(rangeEnd));
  }

  /// A view does not know the leases. It only estimates what a txn would do, and never executes a
  /// put, so any lease is accepted.
  private static boolean isLease(long lease) {
    return true;
  }

  /// Returns what a txn would do, or nothing if it would be refused.
  Optional<TxnPlan> plan(Command.Txn txn) {
    TxnPlan plan = TxnPlan.of(txn, keys, log);
    return plan.refusal(keys, KvView::isLease, revision, compactRevision) == null
        ? Optional.of(plan)
        : Optional.empty();
  }

  /// Returns the hash over all versions up to `revision`. It equals that of an etcd 3.6 with the
  /// same history. Takes constant memory, and time proportional to the number of versions.
  ///
  /// @param revision 0 for the current one
  public HashResult hash(long revision) {
    if (revision > 0 && revision < compactRevision) {
      return KvError.COMPACTED;
    }
    if (revision > this.revision) {
      return KvError.FUTURE_REVISION;
    }
    long hashRevision = revision == 0 ? this.revision : revision;
    int hash = KvHasher.hash(keys, log, compactRevision, hashRevision);
    return new KvHash(this.revision, hash, compactRevision, hashRevision);
  }

  /// Returns the changes from revision `first` to revision `last`, both inclusive, in order.
  /// Deletions are included ([KeyValue#isDeletion]).
  ///
  /// @throws IllegalArgumentException if `first` is less than the revision of the last compaction
  public List<KeyValue> changes(long first, long last) {
    if (first < compactRevision) {
      throw new IllegalArgumentException(
          "the changes from revision %d are compacted up to revision %d"
              .formatted(first, compactRevision));
    }
    List<KeyValue> found = new ArrayList<>();
    Iterator<LoggedChange> logged = log.from(first);
    while (logged.hasNext()) {
      LoggedChange change = logged.next();
      if (change.kv().modRevision() > last) {
        break;
      }
      if (isNeeded(change)) {
        found.add(change.kv());
      }
    }
    return found;
  }

  /// Whether the last compaction has kept a change. If one txn changed a key twice in exactly the
  /// compacted revision, only the second change is left.
  private boolean isNeeded(LoggedChange change) {
    if (change.kv().modRevision() != compactRevision) {
      return true;
    }
    Version head = keys.get(change.kv().key());
    Version newest = head == null ? null : head.newestUpTo(compactRevision);
    return newest != null && newest.revision() == compactRevision && newest.sub() == change.sub();
  }

  /// Returns the versions in the log, in the order in which they were written. Some may be
  /// obsolete.
  public Iterator<HistoryEntry> loggedVersions() {
    return versions(_ -> true);
  }

  /// Whether this is the present version of a key that exists.
  public boolean isLiving(HistoryEntry version) {
    Version living = keys.living(version.kv().key());
    return living != null
        && living.revision() == version.kv().modRevision()
        && living.sub() == version.sub();
  }

  /// Adds some of the [living][#isLiving] versions to a digest, in a short time. Reads the tree of
  /// keys, and not the log.
  ///
  /// @return the key with which to continue; empty at the end
  public Optional<Bytes> addLiving(Bytes from, KeyDigest.Builder digest) {
    long[] budget = {DIGEST_STEP_BYTES};
    @Nullable Bytes[] next = {null};
    keys.visitLiving(
        from,
        Bytes.EMPTY,
        living -> {
          if (budget[0] <= 0) {
            next[0] = living.key();
            return false;
          }
          budget[0] -= KeyValue.footprint(living.keyLength());
          digest.add(living.key(), living.revision(), living.length(), false);
          return true;
        });
    return Optional.ofNullable(next[0]);
  }

  /// See [KvSnapshot#historyDigest].
  KeyDigest historyDigest() {
    KeyDigest.Builder digest = new KeyDigest.Builder();
    keys.visit(
        Bytes.EMPTY,
        Bytes.EMPTY,
        newest -> {
          Bytes key = newest.key();
          for (int i = newest.firstNeeded(compactRevision); i <= newest.age(); i++) {
            Version version = newest.at(i);
            digest.add(key, version.revision(), version.length(), version.isDeletion());
          }
          return true;
        });
    return digest.build();
  }

  /// See [KvSnapshot#history].
  Iterator<HistoryEntry> history() {
    return versions(change -> change.kv().modRevision() > compactRevision || isStillNeeded(change));
  }

  private Iterator<HistoryEntry> versions(Predicate<LoggedChange> isWanted) {
    Iterator<LoggedChange> logged = log.from(0);
    return new Iterator<>() {
      private @Nullable HistoryEntry next = advance();

      private @Nullable HistoryEntry advance() {
        while (logged.hasNext()) {
          LoggedChange change = logged.next();
          if (isWanted.test(change)) {
            return new HistoryEntry(change.kv(), change.sub());
          }
        }
        return null;
      }

      @Override
      public boolean hasNext() {
        return next != null;
      }

      @Override
      public HistoryEntry next() {
        HistoryEntry found = next;
        if (found == null) {
          throw new NoSuchElementException();
        }
        next = advance();
        return found;
      }
    };
  }

  private boolean isStillNeeded(LoggedChange change) {
    Version newest = keys.get(change.kv().key());
    return newest != null
        && newest.findNeeded(change.kv().modRevision(), change.sub(), compactRevision) != null;
  }

  /// The same view without any key.
  KvView withoutKeys() {
    return new KvView(new KeyTree().view(), log, prepared, revision, compactRevision);
  }

  /// See [KvSnapshot#writeTo].
  void writeTo(SnapshotSink sink, Leases.Snapshot leases) {
    new SnapshotWriter(sink).write(keys, log, prepared, leases, revision, compactRevision);
  }
}

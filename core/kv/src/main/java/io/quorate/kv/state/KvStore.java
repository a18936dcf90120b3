package io.quorate.kv.state;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Changes;
import io.quorate.kv.Command;
import io.quorate.kv.HeldViews;
import io.quorate.kv.KvError;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.Lease;
import io.quorate.kv.MalformedCommandException;
import io.quorate.kv.MalformedSnapshotException;
import io.quorate.kv.RangeResult;
import io.quorate.kv.RangeSize;
import io.quorate.kv.TransactionPart;
import io.quorate.kv.UnavailableValueException;
import io.quorate.kv.execute.CommandExecution;
import io.quorate.kv.execute.KeysOfTree;
import io.quorate.kv.execute.KvWriter;
import io.quorate.kv.execute.Leases;
import io.quorate.kv.execute.LongCommands;
import io.quorate.kv.execute.ObsoleteVersions;
import io.quorate.kv.execute.PreparedTransactions;
import io.quorate.kv.execute.Revisions;
import io.quorate.kv.format.Fingerprint;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.Checkpoint;
import io.quorate.kv.mvcc.ColdNodes;
import io.quorate.kv.mvcc.KeyTree;
import io.quorate.kv.mvcc.MemoryChangeLog;
import io.quorate.kv.plan.NeededValues;
import io.quorate.kv.range.PresentKeys;
import io.quorate.kv.range.RangeRead;
import io.quorate.kv.tree.Tree;
import io.quorate.kv.tree.TreeReader;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// etcd's key-value store as a state machine.
///
/// Commands are applied in the order of a log. Each command that changes something creates one new
/// revision; one that fails changes nothing. The store starts at revision 1:
///
/// | command | revision | result |
/// | --- | --- | --- |
/// | put `a`=1 | 2 | done |
/// | txn: put `b`=2, delete `a` | 3 | done; both changes have revision 3 |
/// | put `c` with an unknown lease | 3 | refused |
/// | compact 3 | 3 | reads below revision 3 are refused from now on |
///
/// Transactions across keyspaces lock keys between their two phases ([PreparedTransactions]). While
/// none is prepared, this costs nothing.
///
/// One thread uses the store. Other threads read it through a [KvView].
public final class KvStore {
  /// The version of [#fingerprint]. Replicas only compare fingerprints of the same version.
  public static final int FINGERPRINT_VERSION = 0;

  /// Each change also checks some keys for obsolete versions, so that these are dropped faster than
  /// they arise.
  private static final int STEPS_PER_CHANGE = 2;

  /// The limit for commands with many changes; [#continueCompaction] does the rest.
  private static final int STEPS_PER_COMMAND_MAX = 256;

  /// So many steps take a fraction of a millisecond.
  private static final int STEPS_AT_A_TIME = 16;

  private final KeyTree keys;
  private final ChangeLog log;
  private final PreparedTransactions preparedTransactions;
  private final Leases leases;
  private final Revisions revisions;
  private final ObsoleteVersions obsolete;
  private final Fingerprint fingerprint = new Fingerprint();
  private final KvWriter writer;
  private final CommandExecution execution;
  private final NeededValues valuesInMemory;
  private final LongCommands longCommands;

  /// As of the last complete command. The keys cannot tell while another thread changes them.
  private boolean hasNodeQuotas;

  // Reused until something changes.
  private @Nullable KvView view;

  private long prepares;

  /// An empty store that keeps everything in the heap.
  public KvStore() {
    this(new MemoryChangeLog());
  }

  /// An empty store.
  ///
  /// @param log an empty one
  @SuppressWarnings("exports") // for the module that keeps the log in files
  public KvStore(ChangeLog log) {
    this(new KeyTree(), log, new PreparedTransactions(), new Leases(), 1, -1);
  }

  KvStore(
      KeyTree keys,
      ChangeLog log,
      PreparedTransactions preparations,
      Leases leases,
      long revision,
      long compactRevision) {
    this.keys = keys;
    this.log = log;
    this.preparedTransactions = preparations;
    this.leases = leases;
    this.revisions = new Revisions(revision, compactRevision);
    this.obsolete = new ObsoleteVersions(keys, log);
    this.writer = new KvWriter(keys, log, revisions, fingerprint);
    Tree tree = new Tree(new KeysOfTree(keys, leases, preparations, revisions, writer));
    this.execution =
        new CommandExecution(keys, log, preparations, leases, revisions, obsolete, writer, tree);
    this.valuesInMemory =
        new NeededValues(
            keys, log::view, version -> log.isInMemory(version.revision(), version.sub()));
    this.longCommands =
        new LongCommands(keys, log, valuesInMemory, preparations, leases, writer::hasTree);
    if (writer.hasTree()) {
      leases.findPartlyEnded(
          id -> !tree.hasSession(id) && keys.leases().next(id, Bytes.EMPTY) != null);
      hasNodeQuotas = writer.hasQuotas();
    }
  }

  /// Restores the store from which [KvView#writeTo] wrote `chunks`. They may be divided
  /// differently, and are copied.
  ///
  /// @throws MalformedSnapshotException if they are not a complete and intact snapshot
  public static KvStore restore(Iterable<Bytes> chunks) throws MalformedSnapshotException {
    return KvStore.<RuntimeException>restore(chunks, _ -> new KeyTree(), new MemoryChangeLog());
  }

  /// As [#restore(Iterable)].
  ///
  /// @param keys those that are not in the snapshot but in `log`
  /// @param log gets the versions of the snapshot
  @SuppressWarnings("exports") // as above
  public static <E extends Exception> KvStore restore(
      Iterable<Bytes> chunks, StoredKeys<E> keys, ChangeLog log)
      throws MalformedSnapshotException, E {
    KvStore store = new SnapshotReader(chunks, log).read(keys);
    store.dropObsoleteVersions(); // `keys` may have some
    return store;
  }

  /// Reads the keys that a snapshot does not contain.
  ///
  /// @param <E> thrown if they cannot be read
  public interface StoredKeys<E extends Exception> {
    /// @param compactRevision versions that no reader at this revision or later needs may be left
    ///   out
    KeyTree read(long compactRevision) throws E;
  }

  /// Goes on with the last compaction of a store that was just restored, as far as its keys are in
  /// memory.
  void dropObsoleteVersions() {
    if (compactRevision() > 0) {
      obsolete.add();
      do {
        obsolete.drop(STEPS_PER_COMMAND_MAX, compactRevision());
      } while (obsolete.canProceed());
    }
  }

  /// Continues with later revisions, as if all until then were compacted. For a restored store,
  /// whose clients may have seen later revisions than it has.
  public void skipRevisions(long count) {
    revisions.skip(count);
    dropObsoleteVersions();
  }

  /// The revision of the last change.
  public long revision() {
    return revisions.present();
  }

  /// The revision of the last compaction, -1 if there was none.
  public long compactRevision() {
    return revisions.compacted();
  }

  /// The size of all versions in the store (`KeyValue.footprint`) and of the prepared transactions.
  /// Obsolete versions count until they are dropped, so replicas may differ. Takes constant time.
  public long bytesInUse() {
    return keys.footprint() + preparedTransactions.footprint() + leases.footprint();
  }

  /// About how much memory the store takes that writing pages does not free: the index of the
  /// values, the leases and the prepared transactions.
  public long residentMemory() {
    return log.memory() + preparedTransactions.footprint() + leases.footprint();
  }

  /// For the log's account of changed pages.
  @SuppressWarnings("exports") // for the module that keeps the keys in files
  public KeyTree keys() {
    return keys;
  }

  /// What long readers of views hold in addition to the present keys. They have to register there.
  public HeldViews readers() {
    return keys.readers();
  }

  /// About how much memory all registered views hold.
  public long memoryOfViews() {
    return keys.readers().memory() + keys.copies().memory();
  }

  /// Returns an immutable view of the current content. Takes constant time; the next change of each
  /// part of the store is slightly slower.
  public KvView view() {
    List<Command.Prepare> prepared = preparedTransactions.list();
    KvView known = view;
    if (known == null || !known.isOf(revision(), compactRevision(), prepared)) {
      known = new KvView(keys.view(), log.view(), prepared, revision(), compactRevision());
      view = known;
    }
    return known;
  }

  /// Returns everything, to be written by another thread. Takes time proportional to the number of
  /// leases.
  public KvSnapshot snapshot() {
    return new KvSnapshot(view(), leases.snapshot());
  }

  /// Returns the changes since the last compaction, up to now. Takes constant time and, unlike
  /// [#view], does not slow down later changes.
  public Changes changes() {
    return new Changes(log.view(), revision(), compactRevision());
  }

  /// As [#changes], with those of a command that is executed and not complete. Only for the thread
  /// of that command.
  public Changes executedChanges() {
    return new Changes(log.view(), revisions.last(), compactRevision());
  }

  /// Applies the next command of the log.
  ///
  /// The requests in it should have passed `RequestCheck`. If they have not, the result is still
  /// the same on every replica.
  ///
  /// @param command as encoded by [KvCodec]; the store may keep its array
  /// @throws MalformedCommandException if it is malformed; nothing has changed then
  public KvResult apply(Bytes command) {
    return apply(KvCodec.decode(command));
  }

  /// Applies the next command of the log.
  public KvResult apply(Command command) {
    KvResult result = executeAtOnce(command);
    complete();
    return result;
  }

  /// Whether the command takes longer than some milliseconds because it accesses many keys, or has
  /// to wait for a disk because it needs old values. It can be applied in two parts then:
  /// [#execute] on another thread, and [#complete].
  public boolean takesLong(Command command) {
    return !needsNodeThread(command) && (needsPreparation() || longCommands.contains(command));
  }

  /// Whether a command changes what the node's thread reads during a long command: the leases.
  public static boolean needsNodeThread(Command command) {
    return command instanceof Command.GrantLease
        || command instanceof Command.TakeOverLeases
        || command instanceof Command.AttachTreeSession;
  }

  /// The first part of [#apply]. It may wait until changed pages are written. Until [#complete] is
  /// called, only the revision, the leases without their keys, [#hasTree] and [#hasNodeQuotas] may
  /// be asked for, by any thread. The answers are those before the command.
  ///
  /// @throws UnavailableValueException if a value that it needs cannot be read at present. Nothing
  ///   has changed, and the command has to be executed later
  public KvResult execute(Command command) {
    prepare();
    return execute(command, true);
  }

  /// Whether [#prepare] has to be called before the next command.
  public boolean needsPreparation() {
    return log.room() <= 0 || !keys.hasLeaseIndex();
  }

  /// Makes room for changed pages, and builds the lease index after a start without one. May wait
  /// for a disk, so it is called like [#execute]. It has no visible effect.
  public void prepare() {
    view = null; // it would keep what the command replaces
    log.makeRoom(keys, false);
    writer.begin(true);
    try {
      keys.leases().complete(() -> log.makeRoom(keys, false));
    } finally {
      writer.end();
    }
  }

  /// As [#execute], for a command that does not [take long][#takesLong]. It never waits.
  public KvResult executeAtOnce(Command command) {
    return execute(command, false);
  }

  private KvResult execute(Command command, boolean isLong) {
    if (!keys.hasLeaseIndex()) {
      keys.leases().complete(() -> {});
    }
    if (command instanceof Command.Prepare) {
      prepares++;
    }
    writer.begin(isLong);
    try {
      KvResult result =
          hasTree() && Tree.isEndangeredBy(command) ? KvError.HAS_TREE : execution.execute(command);
      fingerprint.finish(result);
      obsolete.drop(
          Math.min(STEPS_PER_COMMAND_MAX, STEPS_PER_CHANGE * revisions.allChanges()),
          compactRevision());
      return result;
    } catch (UnavailableValueException e) {
      if (writer.isChanging()) {
        throw new IllegalStateException("a value was damaged while a command used it", e);
      }
      throw e;
    } finally {
      writer.end();
    }
  }

  /// How often this object was asked to prepare a transaction. Not part of the replicated state.
  public long prepares() {
    return prepares;
  }

  /// The last part of [#apply]: makes the changes visible.
  public void complete() {
    leases.complete();
    if (revisions.last() > revision()) {
      view = null; // it would keep what the command has replaced
      hasNodeQuotas = hasTree() && writer.hasQuotas();
    }
    revisions.complete();
  }

  /// Returns a checksum over the changes of the last command and its result. It is equal on all
  /// replicas that have done the same. To be called once after each command, and for each result
  /// that is returned again instead of executing a repeated command.
  public long fingerprint(KvResult result) {
    return fingerprint.take(result);
  }

  /// Drops some obsolete versions. To be called regularly, between commands. It has no visible
  /// effect.
  ///
  /// @return whether some are left, and no [#coldNodes] are needed for them
  public boolean continueCompaction() {
    if (!obsolete.isEmpty()) {
      obsolete.drop(STEPS_AT_A_TIME, compactRevision());
      view = null; // it would keep the dropped versions
    }
    if (log.maintain(keys)) {
      view = null;
    }
    return obsolete.canProceed();
  }

  /// What another thread has to read before the compaction can go on.
  @SuppressWarnings("exports") // for the module that keeps the keys in files
  public Optional<ColdNodes> coldNodes() {
    return obsolete.coldNodes(compactRevision());
  }

  /// Drops the obsolete versions of nodes that were read.
  @SuppressWarnings("exports") // as above
  public void compact(ColdNodes read) {
    obsolete.drop(read.keep(), compactRevision());
    view = null;
  }

  /// Begins to write the keys to files.
  @SuppressWarnings("exports") // as above
  public Checkpoint checkpoint() {
    return keys.checkpoint();
  }

  /// About how much memory the keys take that were deleted at exactly the revision of the last
  /// compaction, once that is done. They stay until the next one, since a watch may begin there.
  public long keptDeletions() {
    return obsolete.keptDeletions();
  }

  /// How many obsolete versions this object has dropped.
  public long droppedVersions() {
    return keys.droppedVersions();
  }

  /// Whether all obsolete versions have been dropped.
  public boolean isCompactionDone() {
    return obsolete.isEmpty();
  }

  /// Reads the current content. If some of it is not in memory, the values are read later, when the
  /// answer is used ([KvResponse.Range#isInMemory]).
  public RangeResult range(KvOperation.Range request) {
    if (!valuesInMemory.allMatch(request)) {
      return view().range(request);
    }
    RangeResult result = RangeRead.range(keys, log.view(), revision(), compactRevision(), request);
    return result instanceof KvResponse.Range response ? response.inMemory() : result;
  }

  /// As [#range], for a request of one key. Empty if the key cannot be found without a disk. Most
  /// reads are of this kind, and at the current revision they search the keys only once.
  public Optional<RangeResult> rangeOfKey(KvOperation.Range request) {
    if (request.revision() > 0) {
      return longCommands.areInMemory(request) ? Optional.of(range(request)) : Optional.empty();
    }
    return keys.readInMemory(
        request.key(),
        newest ->
            valuesInMemory.allMatch(request, newest)
                ? RangeRead.ofKey(newest, log.view(), revision(), request).inMemory()
                : view().range(request));
  }

  /// Reads the nodes of a [Tree].
  public TreeReader nodes() {
    return new TreeReader(new PresentKeys(keys, log::view));
  }

  /// Returns the transactions that must finish before a linearizable read can be answered. They may
  /// be committed already, while their writes are not visible yet.
  public List<Bytes> lockHolders(KvOperation request) {
    return preparedTransactions.lockHolders(request);
  }

  /// Whether this transaction is prepared.
  public boolean isPrepared(Bytes transaction) {
    return preparedTransactions.contains(transaction);
  }

  /// Whether any transaction is prepared.
  public boolean hasPrepared() {
    return !preparedTransactions.isEmpty();
  }

  /// The prepared transactions in the order of their ids.
  public List<Command.Prepare> prepared() {
    return preparedTransactions.list();
  }

  /// Returns why a transaction's part would be refused now, if it would.
  public Optional<KvResult> refusalOf(TransactionPart part) {
    return Optional.ofNullable(execution.refusal(part));
  }

  // ---- leases

  public boolean hasLeases() {
    return !leases.isEmpty();
  }

  /// Whether the keys are the nodes of a [Tree].
  public boolean hasTree() {
    return writer.hasTree();
  }

  /// Whether a node of a [Tree] has a quota.
  public boolean hasNodeQuotas() {
    return hasNodeQuotas;
  }

  /// Whether there was ever a lease.
  public boolean hasUsedLeases() {
    return leases.granted() > 0 || leases.takeovers() > 0;
  }

  public Optional<Lease> lease(long id) {
    return Optional.ofNullable(leases.find(id));
  }

  /// As [#lease], but empty if the session of a tree has ended and only some of its nodes are left
  /// ([Command.EndTreeSession]).
  public Optional<Lease> livingLease(long id) {
    return leases.hasEndedInPart(id) ? Optional.empty() : lease(id);
  }

  /// The leases with a higher [number][Lease#number], in order.
  public Collection<Lease> leasesAfter(long number) {
    return leases.after(number);
  }

  /// Grows whenever a lease is granted or ends. It is equal on all replicas.
  public long leaseVersion() {
    return leases.version();
  }

  /// Whether a lease with this number was granted and has ended.
  public boolean hasEnded(long number) {
    return number <= leases.granted() && leases.numbered(number) == null;
  }

  /// The number of the last takeover; see [Command.TakeOverLeases].
  public long leaseTakeover() {
    return leases.takeovers();
  }

  /// The keys that are attached to a lease now, in order. They are read during an iteration, which
  /// any thread may do.
  public Iterable<Bytes> keysOf(long lease) {
    return keys.leases().keysOf(lease);
  }

  /// The number of keys that have a lease.
  public long leasedKeyCount() {
    return keys.leases().count();
  }

  /// Returns the present [KvView#size] if that needs no file.
  public Optional<RangeSize> sizeInMemory() {
    return keys.hasRootInMemory() ? Optional.of(keys.size()) : Optional.empty();
  }
}

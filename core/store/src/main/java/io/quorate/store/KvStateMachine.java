package io.quorate.store;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.Conflict;
import io.quorate.kv.KvError;
import io.quorate.kv.KvResult;
import io.quorate.kv.LostValueException;
import io.quorate.kv.MalformedCommandException;
import io.quorate.kv.MalformedSnapshotException;
import io.quorate.kv.UnavailableValueException;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.format.KvResultCodec;
import io.quorate.kv.mvcc.ColdNodes;
import io.quorate.kv.mvcc.KeyTree;
import io.quorate.kv.state.Cleanup;
import io.quorate.kv.state.HistoryLoader;
import io.quorate.kv.state.KvStore;
import io.quorate.memory.Account;
import io.quorate.runtime.Execution;
import io.quorate.runtime.Purge;
import io.quorate.runtime.StateFiles;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.UnavailableStateException;
import io.quorate.runtime.session.ResultCodec;
import io.quorate.runtime.session.SessionLimits;
import io.quorate.runtime.session.Sessions;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The state machine of a keyspace with etcd's keys. Its keys and values are in files. Servers,
/// embedded nodes and the simulator all run this class, and follow it with a [Listener]. [KvGroup]
/// is a client's handle on it.
///
/// Until a store has some data ([StoreOptions#writeBytes]) it has no files.
public final class KvStateMachine implements StateMachine<KvResult> {
  /// How sessions keep results. A conflict is not final: the command may be repeated.
  private static final ResultCodec<KvResult> RESULTS =
      new ResultCodec<>() {
        @Override
        public boolean isFinal(KvResult result) {
          return !(result instanceof Conflict);
        }

        @Override
        public long minLength(KvResult result) {
          return KvResultCodec.length(result);
        }

        @Override
        public Bytes encode(KvResult result) {
          return KvResultCodec.encode(result);
        }

        @Override
        public KvResult decode(Bytes encoded) {
          return KvResultCodec.decode(encoded);
        }
      };

  private static final Logger LOG = LoggerFactory.getLogger(KvStateMachine.class);
  private static final int CHUNK_BYTES = 64 << 10;

  private final StoreOptions optionsWithFiles;
  private final PageMemory memory;
  private final Account resident;
  private final Listener listener;
  private final Queue<StateFile> unneeded = new ConcurrentLinkedQueue<>();
  private StoreOptions options = StoreOptions.IN_MEMORY;
  private StateFiles files = new NoFiles();
  private volatile StoredChangeLog log;
  private KvStore store;
  private int damageOutcomes;

  /// Whether keys are being read for a compaction.
  private boolean isReadingKeys;

  // Read by any thread.
  private volatile boolean hasPrepared;
  private volatile long bytesInUse;

  /// Learns what happens to the keys. Called on the node's thread, except for [#onLoading].
  public interface Listener {
    /// Whether to execute a command on another thread although it is short, as the simulator does.
    default boolean isSlow(Bytes command) {
      return false;
    }

    /// The execution of a command begins.
    default void onApplying() {}

    /// A long command has made its changes, which may be in files already. Called on its own
    /// thread, which may wait for a disk, before [#onApplied] and before anybody sees the changes.
    default void onExecuted(KvStore store, KvResult result) {}

    /// A command was executed.
    default void onApplied(KvStateMachine keys, long index, Bytes command, KvResult result) {}

    /// Obsolete versions may have been dropped, and files replaced.
    ///
    /// @param hasOutcomes whether damaged values were repaired or have turned out to be lost.
    ///   Readers that wait for them should try again
    default void onMaintained(KvStateMachine keys, boolean hasOutcomes) {}

    /// The readers of views with lower numbers should end: they pin replaced files of the keys.
    default void onViewsExpired(long before) {}

    /// The last byte of a view has been written. Called by any thread.
    ///
    /// @throws IOException to let the snapshot fail, as the simulator does
    default void onSaved() throws IOException {}

    /// Another state is being loaded, and needs memory beside this one. Called by any thread.
    default void onLoading() {}

    /// Another state has replaced the former one.
    default void onLoaded(KvStateMachine keys) {}
  }

  /// For a node that has no other keyspace.
  public KvStateMachine() {
    this(StoreOptions.DEFAULT, PageMemory.withCaches(PageMemory.DEFAULT_CACHE_BYTES));
  }

  public KvStateMachine(StoreOptions options, PageMemory memory) {
    this(options, memory, new Listener() {});
  }

  /// @param memory shared by all keyspaces of the node
  public KvStateMachine(StoreOptions options, PageMemory memory, Listener listener) {
    this.optionsWithFiles = options;
    this.memory = memory;
    this.resident = memory.resident().part();
    this.listener = listener;
    this.log = new StoredChangeLog(this.options, memory, files);
    this.store = new KvStore(log);
  }

  /// An empty keyspace with sessions, to read what a node has stored while it does not run.
  public static StateMachine<?> ofStoredKeyspace() {
    return new KvStateMachine(
            StoreOptions.DEFAULT, PageMemory.withCaches(PageMemory.DEFAULT_CACHE_BYTES / 4))
        .withSessions();
  }

  /// The state machine that a node hosts: this one behind a table of sessions.
  public Sessions<KvStateMachine, KvResult> withSessions() {
    return new Sessions<>(this, RESULTS);
  }

  /// As [#withSessions()].
  ///
  /// @param limits the same on all replicas
  public Sessions<KvStateMachine, KvResult> withSessions(SessionLimits limits) {
    return new Sessions<>(this, RESULTS, limits);
  }

  @Override
  public void useFiles(StateFiles given) {
    files = given;
    options = optionsWithFiles;
    log = newLog();
    store = new KvStore(log);
  }

  private StoredChangeLog newLog() {
    return new StoredChangeLog(options, memory, files, unneeded);
  }

  /// To be used on the node's thread. Each loaded state has another one.
  public KvStore store() {
    files.requireNodeThread();
    return store;
  }

  /// Whether any transaction is prepared here. From any thread.
  public boolean hasPrepared() {
    return hasPrepared;
  }

  /// See [KvStore#residentMemory]. From any thread.
  public long residentBytes() {
    return resident.bytes();
  }

  /// See [KvStore#bytesInUse]. From any thread.
  public long bytesInUse() {
    return bytesInUse;
  }

  /// The memory of the pages that are in no file, measured instead of counted. To be called on the
  /// node's thread, between commands.
  public long measureChangedPages() {
    return store.keys().measureUnwrittenMemory() + log.unwrittenBytes();
  }

  /// The keyspace was dropped: releases its accounts. To be called on the node's thread.
  public void release() {
    log.changedPages().close();
    resident.close();
  }

  /// What is known of damage in the files. From any thread.
  public FileHealth health() {
    return log.health();
  }

  StoredChangeLog log() {
    return log;
  }

  /// What is in the files of the store. Takes time proportional to their number.
  public StoreStatus status() {
    return log.status();
  }

  // ---- commands

  @Override
  public KvResult apply(long index, Bytes command) {
    listener.onApplying();
    return applyHere(index, command, KvCodec.decode(command));
  }

  @Override
  public Execution<KvResult> begin(long index, Bytes command) {
    listener.onApplying();
    Command decoded = KvCodec.decode(command);
    if (store.takesLong(decoded) || listener.isSlow(command)) {
      return new Execution.InBackground<>(
          () -> executeLong(index, decoded), result -> complete(index, command, result));
    }
    if (KvStore.needsNodeThread(decoded) && store.needsPreparation()) {
      return new Execution.InBackground<>(this::prepare, _ -> applyHere(index, command, decoded));
    }
    return new Execution.Done<>(applyHere(index, command, decoded));
  }

  private KvResult executeLong(long index, Command decoded) {
    KvResult result = execute(index, decoded, store::execute);
    listener.onExecuted(store, result);
    return result;
  }

  private boolean prepare() {
    store.prepare();
    return true;
  }

  private KvResult applyHere(long index, Bytes command, Command decoded) {
    return complete(index, command, execute(index, decoded, store::executeAtOnce));
  }

  private KvResult execute(long index, Command command, Function<Command, KvResult> execution) {
    KvResult result;
    try {
      result = execution.apply(command);
    } catch (UnavailableValueException e) {
      throw new UnavailableStateException(e); // it is being repaired
    }
    if (result == KvError.VALUE_LOST) {
      LOG.error(
          "the command at index {} of the log has changed nothing, because it needs a lost value:"
              + " {}",
          index,
          command);
    }
    return result;
  }

  private KvResult complete(long index, Bytes command, KvResult result) {
    store.complete();
    publish();
    listener.onApplied(this, index, command, result);
    return result;
  }

  /// Updates the accounts, and what other threads read. A volatile write costs more than a read.
  private void publish() {
    log.changedPages().report(store.keys());
    resident.set(store.residentMemory());
    boolean prepared = store.hasPrepared();
    if (prepared != hasPrepared) {
      hasPrepared = prepared;
    }
    long bytes = store.bytesInUse();
    if (bytes != bytesInUse) {
      bytesInUse = bytes;
    }
  }

  @Override
  public boolean freesSpace(Bytes command) {
    try {
      return Cleanup.contains(KvCodec.decode(command));
    } catch (MalformedCommandException _) {
      return false;
    }
  }

  @Override
  public int fingerprintVersion() {
    return KvStore.FINGERPRINT_VERSION;
  }

  @Override
  public long fingerprint(KvResult result) {
    return store.fingerprint(result);
  }

  @Override
  public boolean runMaintenance() {
    boolean isMore = store.continueCompaction();
    readKeysToCompact();
    publish();
    long expired = log.keyFiles().takeExpiredViews();
    if (expired > 0) {
      listener.onViewsExpired(expired);
    }
    int outcomes = log.damageOutcomes();
    boolean hasOutcomes = outcomes != damageOutcomes;
    damageOutcomes = outcomes;
    listener.onMaintained(this, hasOutcomes);
    return isMore;
  }

  private void readKeysToCompact() {
    if (isReadingKeys) {
      return;
    }
    KvStore compacted = store;
    compacted
        .coldNodes()
        .ifPresent(nodes -> {
          isReadingKeys = true;
          files.background(
              () -> unlessUnreadable(nodes),
              read -> {
                isReadingKeys = false;
                read.filter(_ -> store == compacted).ifPresent(compacted::compact);
              });
        });
  }

  /// If they are unreadable, this node stops or has another state already.
  private static Optional<ColdNodes> unlessUnreadable(ColdNodes nodes) {
    try {
      return Optional.of(nodes.read());
    } catch (UncheckedIOException _) {
      return Optional.empty();
    }
  }

  @Override
  public long obsoleteUpTo() {
    return Math.max(0, store.compactRevision());
  }

  @Override
  public Purge purge(Purge.Goal goal) {
    return new StorePurge(goal, store, log, files);
  }

  // ---- damaged files

  @Override
  public void checkFiles(Optional<String> damaged) {
    log.checkFiles(damaged);
  }

  @Override
  public boolean awaitsRepair() {
    return log.awaitsRepair();
  }

  @Override
  public void readAllFiles(Runnable done) {
    log.readAllFiles(done);
  }

  @Override
  public boolean repairsFiles() {
    return true;
  }

  @Override
  public Callable<Bytes> part(Bytes question) {
    return log.part(question, store.revision());
  }

  // ---- snapshots

  @Override
  public View view() {
    return new StateView(store, log, listener);
  }

  @Override
  public Runnable load(InputStream in) throws IOException {
    return load(in, List.of());
  }

  @Override
  @SuppressWarnings("StreamToIterable") // the store goes through the chunks once
  public Runnable load(InputStream in, List<StateFile.Part> parts) throws IOException {
    listener.onLoading();
    try {
      StoredChangeLog loadedLog = newLog();
      KvStore.StoredKeys<IOException> keys =
          parts.isEmpty() ? _ -> new KeyTree() : SavedLog.read(in, parts, loadedLog);
      KvStore loaded = KvStore.restore(() -> chunks(in).iterator(), keys, loadedLog);
      loadedLog.restored(loaded);
      return () -> {
        log.close();
        loadedLog.install();
        log = loadedLog;
        store = loaded;
        publish();
        listener.onLoaded(this);
      };
    } catch (MalformedSnapshotException e) {
      throw new IOException(e);
    } catch (LostValueException | UnavailableValueException | UncheckedIOException e) {
      throw StateView.causeOf(e);
    }
  }

  /// Read lazily, so that a snapshot need not fit into memory twice.
  private static Stream<Bytes> chunks(InputStream in) {
    return Stream.generate(
            () -> {
              try {
                return Bytes.wrap(in.readNBytes(CHUNK_BYTES));
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            })
        .takeWhile(chunk -> !chunk.isEmpty());
  }

  /// Creates the store from the history of another one, such as a backup. Most values are in files
  /// before the next ones are read.
  ///
  /// @throws IOException if the history cannot be read, or is invalid
  public void load(History history) throws IOException {
    StoredChangeLog loadedLog = newLog();
    loadedLog.writeKeysAtOnce(true);
    try {
      store = history.passTo(new HistoryLoader(new KeyTree(), loadedLog));
    } catch (MalformedSnapshotException e) {
      throw new IOException(e.getMessage(), e);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    loadedLog.writeKeysAtOnce(false);
    log = loadedLog;
    publish();
  }

  /// Where the content of a store comes from.
  public interface History {
    /// Passes everything to the loader, and then finishes it.
    KvStore passTo(HistoryLoader loader) throws IOException, MalformedSnapshotException;
  }
}

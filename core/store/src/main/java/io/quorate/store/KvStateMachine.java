package io.quorate.store;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Cleanup;
import io.quorate.kv.Command;
import io.quorate.kv.Conflict;
import io.quorate.kv.HistoryLoader;
import io.quorate.kv.KvCodec;
import io.quorate.kv.KvError;
import io.quorate.kv.KvResult;
import io.quorate.kv.KvResultCodec;
import io.quorate.kv.KvStore;
import io.quorate.kv.LostValueException;
import io.quorate.kv.MalformedCommandException;
import io.quorate.kv.MalformedSnapshotException;
import io.quorate.kv.UnavailableValueException;
import io.quorate.kv.mvcc.ColdNodes;
import io.quorate.runtime.Execution;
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
  private final PageCache cache;
  private final Listener listener;
  private final Queue<StateFile> unneeded = new ConcurrentLinkedQueue<>();
  private StoreOptions options = StoreOptions.IN_MEMORY;
  private StateFiles files = new NoFiles();
  private volatile StoredChangeLog log;
  private KvStore store;
  private int damageOutcomes;

  /// Whether keys are being read for a compaction.
  private boolean isReadingKeys;

  // What unsavedMemory() was at the last view, and the least that it has been since.
  private long unsavedAtView;
  private long leastUnsaved;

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

    /// A command was executed.
    default void onApplied(KvStateMachine keys, long index, Bytes command, KvResult result) {}

    /// Obsolete versions may have been dropped, and files replaced.
    ///
    /// @param hasOutcomes whether damaged values were repaired or have turned out to be lost.
    ///   Readers that wait for them should try again
    default void onMaintained(KvStateMachine keys, boolean hasOutcomes) {}

    /// Another state is being loaded, and needs memory beside this one. Called by any thread.
    default void onLoading() {}

    /// Another state has replaced the former one.
    default void onLoaded(KvStateMachine keys) {}
  }

  /// For a node that has no other keyspace.
  public KvStateMachine() {
    this(StoreOptions.DEFAULT, new PageCache(PageCache.DEFAULT_BYTES));
  }

  public KvStateMachine(StoreOptions options, PageCache cache) {
    this(options, cache, new Listener() {});
  }

  /// @param cache shared by all keyspaces of the node
  public KvStateMachine(StoreOptions options, PageCache cache, Listener listener) {
    this.optionsWithFiles = options;
    this.cache = cache;
    this.listener = listener;
    this.log = new StoredChangeLog(this.options, cache, files);
    this.store = new KvStore(log);
  }

  /// An empty keyspace with sessions, to read what a node has stored while it does not run.
  public static StateMachine<?> ofStoredKeyspace() {
    return new KvStateMachine(StoreOptions.DEFAULT, new PageCache(0, PageCache.DEFAULT_BYTES))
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
    return new StoredChangeLog(options, cache, files, unneeded);
  }

  /// To be used on the node's thread. Each loaded state has another one.
  public KvStore store() {
    return store;
  }

  /// Whether any transaction is prepared here. From any thread.
  public boolean hasPrepared() {
    return hasPrepared;
  }

  /// See [KvStore#bytesInUse]. From any thread.
  public long bytesInUse() {
    return bytesInUse;
  }

  /// What a snapshot under way holds in addition to [KvStore#memoryInUse]: the changes that it has
  /// to write, and that have since been compacted or reached their files. To be called on the
  /// node's thread.
  public long heldBySnapshot() {
    return files.isTakingSnapshot() ? unsavedAtView - leastUnsaved : 0;
  }

  private void noteUnsaved() {
    if (files.isTakingSnapshot()) {
      leastUnsaved = Math.min(leastUnsaved, unsavedMemory());
    }
  }

  private long unsavedMemory() {
    return store.memoryUntilSnapshot() + log.unwrittenBytes();
  }

  /// The length of the changes that are only in memory. To be called on the node's thread, between
  /// commands.
  public long unwrittenBytes() {
    return log.unwrittenBytes();
  }

  /// Writes these changes to a file soon, however few they are. To be called on the node's thread,
  /// also during a command.
  public void flushSoon() {
    files.background(() -> true, _ -> log.flush());
  }

  /// Frees the memory of the keys that have changed, if that is worth a snapshot. To be called on
  /// the node's thread, also during a command.
  public void writeKeysSoon() {
    if (log.keyFiles().hurry()) {
      files.requestSnapshot();
    }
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
    return begin(index, command).complete();
  }

  @Override
  public Execution<KvResult> begin(long index, Bytes command) {
    listener.onApplying();
    Command decoded = KvCodec.decode(command);
    if (store.takesLong(decoded) || listener.isSlow(command)) {
      return new Execution.InBackground<>(
          () -> execute(index, decoded), result -> complete(index, command, result));
    }
    return new Execution.Done<>(complete(index, command, execute(index, decoded)));
  }

  private KvResult execute(long index, Command command) {
    KvResult result;
    try {
      result = store.execute(command);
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
    noteUnsaved();
    listener.onApplied(this, index, command, result);
    return result;
  }

  /// Updates what other threads read. A volatile write costs more than a read.
  private void publish() {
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
    noteUnsaved();
    int outcomes = log.damageOutcomes();
    boolean hasOutcomes = outcomes != damageOutcomes;
    damageOutcomes = outcomes;
    listener.onMaintained(this, hasOutcomes);
    return isMore;
  }

  private void readKeysToCompact() {
    if (isReadingKeys || log.keyFiles().isBehind()) {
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

  // ---- damaged files

  @Override
  public void checkFiles(Optional<String> damaged) {
    log.checkFiles(damaged);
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
    unsavedAtView = unsavedMemory();
    leastUnsaved = unsavedAtView;
    return new StateView(store, log);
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
          parts.isEmpty() ? _ -> loadedLog.newKeys() : SavedLog.read(in, parts, loadedLog);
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
      store = history.passTo(new HistoryLoader(loadedLog.newKeys(), loadedLog));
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

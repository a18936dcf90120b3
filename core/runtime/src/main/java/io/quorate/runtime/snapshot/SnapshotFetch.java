package io.quorate.runtime.snapshot;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.runtime.NodeOptions;
import io.quorate.runtime.codec.MalformedException;
import io.quorate.runtime.codec.PeerMessage;
import io.quorate.runtime.codec.SnapshotMetadata;
import io.quorate.wal.DiskFullException;
import io.quorate.wal.snapshot.DamagedSnapshotException;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.SnapshotStore;
import io.quorate.wal.snapshot.StateFile;
import io.quorate.wal.snapshot.UnfinishedSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Fetches a snapshot from another member, a few blocks at a time. The next blocks are requested
/// when the last ones are in the file. So the sender keeps no state, a lost message is simply
/// requested again, and little is under way at any time. When all blocks have arrived, another
/// thread reads the state from the file, and the client gets both.
///
/// Owned by the node's thread.
public final class SnapshotFetch {
  /// After so many damaged blocks in a row the fetch fails.
  private static final int DAMAGED_MAX = 3;

  private static final int TIMEOUT_DOUBLINGS_MAX = 4;

  /// A request is repeated after so many election timeouts at the latest. A block takes longer only
  /// on a connection that is too slow for a member.
  private static final int REPEAT_TIMEOUTS_MAX = 64;

  /// What has happened to the blocks that have arrived.
  private sealed interface Stored {
    record More(long length) implements Stored {}

    record Complete(Snapshot snapshot, SnapshotMetadata facts, Runnable state) implements Stored {}

    record Damaged(long length) implements Stored {}

    record Failed(String why) implements Stored {}
  }

  /// What the fetch asks of its owner.
  public interface Client {
    long group();

    void send(NodeId to, PeerMessage message);

    <T> void background(Callable<T> work, Consumer<T> done);

    /// Why the snapshot that has arrived must not be used. Called by another thread.
    default Optional<String> objectionTo(SnapshotHead head) {
      return Optional.empty();
    }

    /// See [io.quorate.runtime.StateMachine#load].
    Runnable load(InputStream content, List<StateFile.Part> files) throws IOException;

    /// The snapshot is durable. `state` makes the state in it that of the replica.
    void fetched(Snapshot snapshot, SnapshotMetadata facts, Runnable state);

    /// The snapshot could not be stored or read.
    void failed(String why);
  }

  private final Client client;
  private final SnapshotStore store;
  private final NodeId source;
  private final long atLeast;
  private final FetchRateLimit pace;

  /// When to repeat a request. Each repetition doubles this: on a slow connection the answer may be
  /// under way, and every copy of it delays the next one. After an answer, it is twice the time
  /// that this one has taken.
  private long repeatAfterNanos;

  private final long repeatAfterMinNanos;
  private final long repeatAfterMaxNanos;

  private long sourceTimeoutNanos;

  /// The index of the snapshot; 0 until the source has named it.
  private long index;

  /// The epoch of the source when it sent the last blocks, if it has said so.
  private Optional<Engine.Epoch> sourceEpoch = Optional.empty();

  private long length;
  private long askedAt;

  /// When the next blocks were requested for the first time.
  private long waitsSince;

  /// When to request the next blocks. Never while an answer is awaited.
  private long askAt = Long.MAX_VALUE;

  private int damagedInARow;
  private boolean storing;
  private boolean abandoned;

  /// Whether the next fetch can use the state files that are complete.
  private boolean keepsFiles;

  /// The unfinished file. Only one background thread at a time uses it.
  private @Nullable UnfinishedSnapshot incoming;

  /// @param timeouts how many fetches have ended before because their source was [stuck][#isStuck].
  ///   Each doubles the time that this one waits: the connections may be slow
  public SnapshotFetch(
      Client client,
      SnapshotStore store,
      NodeOptions options,
      FetchRateLimit pace,
      NodeId source,
      long atLeast,
      int timeouts,
      long now) {
    this.client = client;
    this.store = store;
    this.source = source;
    this.atLeast = atLeast;
    this.pace = pace;
    this.repeatAfterMinNanos = options.engineOptions().electionTimeout().toNanos();
    this.repeatAfterMaxNanos = REPEAT_TIMEOUTS_MAX * repeatAfterMinNanos;
    this.repeatAfterNanos = repeatAfterMinNanos;
    this.sourceTimeoutNanos =
        sourceTimeoutNanos(options) << Math.min(timeouts, TIMEOUT_DOUBLINGS_MAX);
    this.waitsSince = now;
    ask(now);
  }

  public boolean isFrom(NodeId peer) {
    return peer.equals(source);
  }

  public Optional<Engine.Epoch> sourceEpoch() {
    return sourceEpoch;
  }

  /// The index of the snapshot, or 0 if the source has not named it yet.
  long index() {
    return index;
  }

  /// Whether a replica that has applied this much does not need the snapshot any more.
  boolean isSuperseded(long appliedIndex) {
    return !storing && Math.max(atLeast, index) <= appliedIndex;
  }

  private boolean waits() {
    return !storing && askAt == Long.MAX_VALUE;
  }

  /// Whether blocks of this snapshot are awaited.
  public boolean waitsFor(long wanted) {
    return waits() && wanted == index;
  }

  /// Whether the source has not answered for so long that another one may be tried.
  public boolean isStuck(long now) {
    return waits() && now - waitsSince > sourceTimeoutNanos;
  }

  /// How long a fetch waits for one source.
  public static long sourceTimeoutNanos(NodeOptions options) {
    return 5 * options.engineOptions().electionTimeout().toNanos();
  }

  /// Repeats the request if the answer seems to be lost.
  public void askAgain(long now) {
    if (waits() && now - askedAt > repeatAfterNanos) {
      repeatAfterNanos = Math.min(2 * repeatAfterNanos, repeatAfterMaxNanos);
      ask(now);
    }
  }

  /// A new connection with the source has opened. The request may be lost with the old one, and the
  /// time that it has taken says nothing about this one.
  public void reconnected() {
    repeatAfterNanos = repeatAfterMinNanos;
  }

  private void ask(long now) {
    askAt = Long.MAX_VALUE;
    askedAt = now;
    client.send(source, new PeerMessage.SnapshotRequest(client.group(), atLeast, index, length));
  }

  public long nextDeadline() {
    return askAt;
  }

  public void due(long now) {
    if (askAt - now <= 0) {
      repeatAfterNanos =
          Math.clamp(2 * (now - waitsSince), repeatAfterMinNanos, repeatAfterMaxNanos);
      waitsSince = now;
      sourceTimeoutNanos = Math.max(sourceTimeoutNanos, 4 * repeatAfterNanos);
      ask(now);
    }
  }

  public void arrived(PeerMessage.SnapshotBlock block) {
    boolean awaited =
        !storing
            && block.offset() == length
            && (index == 0 ? block.index() >= atLeast : block.index() == index);
    if (!awaited) {
      return; // a copy
    }
    index = block.index();
    sourceEpoch = block.sourceEpoch();
    storing = true;
    client.background(() -> store(block.content()), stored -> stored(stored, block));
  }

  private Stored store(Bytes blocks) throws IOException {
    try {
      if (incoming == null) {
        incoming = store.receive(client.group(), index);
      }
      return append(incoming, blocks);
    } catch (DiskFullException e) {
      return new Stored.Failed(String.valueOf(e.getMessage()));
    }
  }

  private Stored append(UnfinishedSnapshot file, Bytes blocks) throws IOException {
    try {
      if (!file.append(blocks.asBuffer())) {
        return new Stored.More(file.length());
      }
    } catch (DamagedSnapshotException _) {
      return new Stored.Damaged(file.length());
    }
    SnapshotMetadata facts;
    Runnable state;
    try (InputStream content = store.content(file)) {
      facts = SnapshotMetadata.decode(store.head(file));
      Optional<String> objection = client.objectionTo(facts.head());
      if (objection.isPresent()) {
        return new Stored.Failed(objection.get());
      }
      state = client.load(content, file.files());
    } catch (IOException | MalformedException e) {
      store.distrustFiles(client.group());
      return new Stored.Failed("it cannot be read: " + e.getMessage());
    }
    // Not before: it may take the place of one that the log goes on from.
    Snapshot snapshot = file.finish();
    incoming = null;
    if (SnapshotContent.needsCopy(snapshot, facts.head())) {
      store.copy(snapshot);
    }
    return new Stored.Complete(snapshot, facts, state);
  }

  private void stored(Stored stored, PeerMessage.SnapshotBlock block) {
    storing = false;
    if (abandoned && !(stored instanceof Stored.Complete)) {
      removeFile();
      return;
    }
    switch (stored) {
      case Stored.More(var appended) -> {
        damagedInARow = 0;
        length = appended;
        askAt = pace.next(askedAt, block.content().length());
      }
      case Stored.Complete(var snapshot, var facts, var state) ->
          client.fetched(snapshot, facts, state);
      case Stored.Damaged(var appended) -> {
        damagedInARow++;
        length = appended;
        if (damagedInARow >= DAMAGED_MAX) {
          keepsFiles = true;
          giveUp("received blocks are damaged");
        } else {
          askAt = askedAt;
        }
      }
      case Stored.Failed(var why) -> giveUp(why);
    }
  }

  private void giveUp(String why) {
    abandon();
    client.failed(why);
  }

  /// As [#abandon], but another fetch will follow. It can use the state files that are complete.
  public void interrupt() {
    keepsFiles = true;
    abandon();
  }

  /// Ends the fetch and deletes the unfinished files. If the last blocks are being stored at this
  /// moment, the client gets the snapshot all the same: otherwise no owner would know of the file.
  public void abandon() {
    abandoned = true;
    if (!storing) {
      removeFile();
    }
  }

  private void removeFile() {
    if (incoming != null) {
      UnfinishedSnapshot unfinished = incoming;
      incoming = null;
      client.background(
          () -> {
            if (keepsFiles) {
              unfinished.interrupt();
            } else {
              unfinished.abandon();
            }
            return true;
          },
          _ -> {});
    }
  }
}

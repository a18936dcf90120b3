package io.quorate.runtime.snapshot;

import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.runtime.codec.PeerMessage.SnapshotBlock;
import io.quorate.runtime.codec.PeerMessage.SnapshotRequest;
import io.quorate.runtime.codec.PeerMessage.SnapshotUnavailable;
import io.quorate.runtime.codec.SnapshotMetadata;
import io.quorate.wal.snapshot.Snapshot;
import io.quorate.wal.snapshot.StateFile;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Fetches snapshots from other members, one at a time, for a running replica or for the rebuild of
/// a disk. The caller chooses the source.
///
/// The next blocks are requested when the last ones are in the file. So a lost message is simply
/// requested again, and little is under way at any time.
///
/// | stage | event | next stage |
/// | --- | --- | --- |
/// | `Requested` | the blocks arrive | `Storing` |
/// | `Requested` | the source refuses, or is stuck | the fetch ends without a [Result] |
/// | `Storing` | more blocks are missing | `Paused` |
/// | `Storing` | the snapshot is complete, or unusable | the fetch ends with a [Result] |
/// | `Paused` | the rate limit allows more | `Requested` |
///
/// Owned by the node's thread.
public final class SnapshotFetcher {
  /// After so many damaged blocks in a row the fetch fails.
  private static final int DAMAGED_BLOCKS_MAX = 3;

  private static final int TIMEOUT_DOUBLINGS_MAX = 4;

  /// A lost request is repeated within so many election timeouts, unless the connection is slow.
  private static final int SILENT_TIMEOUTS_MAX = 16;

  /// A snapshot of `group` that reaches the entry `atLeast`, from the member `source`.
  public record Target(long group, long atLeast, NodeId source) {}

  /// Reads a complete snapshot, on a background thread.
  public interface Loader {
    /// Returns the reason if the snapshot must not be used.
    default Optional<String> check(SnapshotHead head) {
      return Optional.empty();
    }

    /// See [io.quorate.runtime.StateMachine#load].
    Runnable load(InputStream content, List<StateFile.Part> files) throws IOException;
  }

  /// How a fetch has ended.
  public sealed interface Result {}

  /// The snapshot is durable, and belongs to the caller.
  ///
  /// @param install as the [Loader] has returned it
  /// @param sourceEpoch the epoch in which the source sent the last blocks, if it has named one
  public record Fetched(
      Snapshot snapshot,
      SnapshotMetadata metadata,
      Runnable install,
      Optional<Engine.Epoch> sourceEpoch)
      implements Result {}

  /// The snapshot could not be stored or read.
  public record Failed(String reason) implements Result {}

  private sealed interface Stage {}

  /// @param firstAt when the blocks were requested for the first time
  private record Requested(long firstAt, long lastAt) implements Stage {}

  private record Storing() implements Stage {}

  private record Paused(Requested lastRequest, long until) implements Stage {}

  private final TransferPorts ports;
  private @Nullable Fetch current;

  /// How many sources were stuck since the last snapshot arrived. Each doubles the timeout for the
  /// next source: the connections may be slow.
  private int stuckSources;

  /// No fetch begins before this time. After a failure, such as a full disk, each attempt would
  /// cost its source a part of the snapshot.
  private long retryAt;

  private long highestSeenIndex;

  public SnapshotFetcher(TransferPorts ports) {
    this.ports = ports;
  }

  /// Whether no fetch is under way, and the pause after a failure is over.
  public boolean canBegin() {
    return current == null && ports.now() - retryAt >= 0;
  }

  /// Requests the first blocks. Requires [#canBegin].
  public void begin(Target target, Loader loader, Consumer<Result> done) {
    current = new Fetch(target, loader, done);
  }

  public boolean isFetching() {
    return current != null;
  }

  /// The target of the fetch that is under way.
  public Optional<Target> target() {
    return Optional.ofNullable(current).map(fetch -> fetch.target);
  }

  public boolean isFetchingFrom(NodeId peer) {
    return current != null && current.target.source.equals(peer);
  }

  /// The index of the snapshot that is arriving; 0 before its first block, and without a fetch.
  public long arrivingIndex() {
    return current == null ? 0 : current.index;
  }

  /// The highest index of a snapshot that has begun to arrive, in any fetch; 0 before the first.
  public long highestSeenIndex() {
    return highestSeenIndex;
  }

  /// How much of the arriving snapshot is stored; 0 without a fetch.
  public long fetchedBytes() {
    return current == null ? 0 : current.storedBytes;
  }

  // ---- messages and time

  public void arrived(NodeId from, SnapshotBlock block) {
    if (current != null && current.isFrom(from, block.group())) {
      current.arrived(block);
    }
  }

  /// Ends the fetch if its source does not have the snapshot.
  public void unavailable(NodeId from, SnapshotUnavailable refusal) {
    if (current != null
        && current.isFrom(from, refusal.group())
        && current.stage instanceof Requested
        && current.index == refusal.index()) {
      current.end(true);
    }
  }

  /// A new connection has opened. The request may be lost with the old one, whose delays say
  /// nothing about the new one.
  public void connected(NodeId peer) {
    if (current != null && isFetchingFrom(peer)) {
      current.setRepeatInterval(0);
    }
  }

  /// Repeats the request if the response seems to be lost.
  public void repeatRequest() {
    if (current != null
        && current.stage instanceof Requested(var firstAt, var lastAt)
        && ports.now() - lastAt > Math.min(current.repeatIntervalNanos, current.silenceNanosMax)) {
      current.setRepeatInterval(2 * current.repeatIntervalNanos);
      current.stage = current.request(firstAt);
    }
  }

  /// When to call [#due] again.
  public long nextDeadline() {
    return current != null && current.stage instanceof Paused paused
        ? paused.until
        : Long.MAX_VALUE;
  }

  /// Requests further blocks if the rate limit allows it.
  public void due(long now) {
    if (current != null && current.stage instanceof Paused paused && paused.until - now <= 0) {
      current.stage = current.request(now);
    }
  }

  // ---- ending a fetch early

  /// Ends the fetch if its source has been silent for so long that another one may be tried.
  public void endIfStuck() {
    if (current != null
        && current.stage instanceof Requested requested
        && ports.now() - requested.firstAt > current.timeoutNanos) {
      stuckSources++;
      current.end(true);
    }
  }

  /// Ends the fetch if its source is not connected and has sent no block.
  public void endIfUnreachable() {
    if (current != null && !current.isRequestSent && current.index == 0) {
      current.end(true);
    }
  }

  /// Whether the snapshot under way covers no entry beyond `appliedIndex`, and can be abandoned.
  public boolean isSupersededAt(long appliedIndex) {
    return current != null
        && !(current.stage instanceof Storing)
        && Math.max(current.target.atLeast, current.index) <= appliedIndex;
  }

  /// Ends the fetch and deletes its files. If the last blocks are being stored at this moment, the
  /// caller gets the snapshot all the same: otherwise the file would have no owner.
  public void abandon() {
    if (current != null) {
      current.end(false);
    }
  }

  /// The transfer of one snapshot from one source.
  private final class Fetch {
    private final Target target;
    private final IncomingSnapshot incoming;
    private final Consumer<Result> done;
    private Stage stage;

    /// The index of the snapshot; 0 until the source has named it.
    private long index;

    private long storedBytes;
    private int damagedBlocksInARow;
    private boolean isRequestSent;

    /// Each repetition of a request doubles this interval: on a slow connection the response may be
    /// under way, and every copy of it delays the next one. After a response, the interval is twice
    /// the time that the response has taken.
    private long repeatIntervalNanos = ports.electionTimeoutNanos();

    /// Limits the interval, which also grows when messages are lost. Only duplicates that arrive
    /// far apart show that a connection is slow, and raise the limit.
    private long silenceNanosMax = SILENT_TIMEOUTS_MAX * ports.electionTimeoutNanos();

    private long lastBlockAt = ports.now();

    private final long shortestTimeoutNanos =
        ports.sourceTimeoutNanos() << Math.min(stuckSources, TIMEOUT_DOUBLINGS_MAX);
    private long timeoutNanos = shortestTimeoutNanos;
    private int longestResponseBytes;

    Fetch(Target target, Loader loader, Consumer<Result> done) {
      this.target = target;
      this.incoming = new IncomingSnapshot(ports.store(), target.group, loader);
      this.done = done;
      this.stage = request(ports.now());
    }

    boolean isFrom(NodeId peer, long group) {
      return target.source.equals(peer) && target.group == group;
    }

    void setRepeatInterval(long nanos) {
      repeatIntervalNanos = Math.clamp(nanos, ports.electionTimeoutNanos(), ports.blockNanosMax());
    }

    Requested request(long firstAt) {
      var request = new SnapshotRequest(target.group, target.atLeast, index, storedBytes);
      isRequestSent = ports.network().test(target.source, request);
      return new Requested(firstAt, ports.now());
    }

    /// Stores no duplicates.
    void arrived(SnapshotBlock block) {
      if (block.index() == index && block.offset() < storedBytes) {
        silenceNanosMax = Math.max(silenceNanosMax, 2 * (ports.now() - lastBlockAt));
      }
      lastBlockAt = ports.now();
      if (block.offset() == storedBytes
          && (index == 0 ? block.index() >= target.atLeast : block.index() == index)) {
        switch (stage) {
          case Requested request -> {
            adaptTimeouts(block.content().length(), ports.now() - request.firstAt);
            store(block, request);
          }
          case Paused paused -> store(block, paused.lastRequest);
          case Storing _ -> {}
        }
      }
    }

    /// The timeout falls again after an outage, or the fetch would stay with a dead source for
    /// minutes. A short response cannot lower it: that is fast on a slow connection, too.
    private void adaptTimeouts(int responseBytes, long responseNanos) {
      setRepeatInterval(2 * responseNanos);
      longestResponseBytes = Math.max(longestResponseBytes, responseBytes);
      boolean isShort = responseBytes < longestResponseBytes / 2;
      timeoutNanos =
          Math.max(isShort ? timeoutNanos : shortestTimeoutNanos, 4 * repeatIntervalNanos);
    }

    private void store(SnapshotBlock block, Requested request) {
      index = block.index();
      highestSeenIndex = Math.max(highestSeenIndex, index);
      stage = new Storing();
      ports
          .background()
          .run(() -> incoming.append(block), result -> stored(result, block, request));
    }

    private void stored(IncomingSnapshot.Appended result, SnapshotBlock block, Requested request) {
      stage = new Paused(request, request.lastAt);
      if (current != this && !(result instanceof IncomingSnapshot.Complete)) {
        discardFiles(false);
        return;
      }
      switch (result) {
        case IncomingSnapshot.Incomplete(var bytes) -> {
          storedBytes = bytes;
          damagedBlocksInARow = 0;
          stage =
              new Paused(
                  request,
                  ports.fetchRate().charge(block.content().length(), request.lastAt, ports.now()));
        }
        case IncomingSnapshot.DamagedBlock(var bytes) -> {
          storedBytes = bytes;
          if (++damagedBlocksInARow >= DAMAGED_BLOCKS_MAX) {
            fail("received blocks are damaged", true);
          }
        }
        case IncomingSnapshot.Complete(var snapshot, var metadata, var install) -> {
          if (current == this) {
            current = null;
          }
          stuckSources = 0;
          done.accept(new Fetched(snapshot, metadata, install, block.sourceEpoch()));
        }
        case IncomingSnapshot.Unusable(var reason) -> fail(reason, false);
      }
    }

    private void fail(String reason, boolean keepsStateFiles) {
      end(keepsStateFiles);
      retryAt = ports.now() + ports.sourceTimeoutNanos();
      done.accept(new Failed(reason));
    }

    /// While blocks are being stored, the background thread has the files; [#stored] deletes them.
    void end(boolean keepsStateFiles) {
      current = null;
      if (index != 0 && !(stage instanceof Storing)) {
        discardFiles(keepsStateFiles);
      }
    }

    private void discardFiles(boolean keepsStateFiles) {
      Callable<Boolean> discard =
          () -> {
            incoming.discard(keepsStateFiles);
            return true;
          };
      ports.background().run(discard, _ -> {});
    }
  }
}

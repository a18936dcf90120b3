package io.quorate.runtime.port;

import io.quorate.bytes.Parcel;
import io.quorate.net.Lane;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.DiskSpace;
import io.quorate.runtime.event.NodeEvent;
import io.quorate.wal.LogRecord;
import io.quorate.wal.RecordLocation;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Everything that a node needs from outside, except for the time, which its driver tells it. In
/// production these are sockets, the write-ahead log and the operating system. In the simulator
/// they are simulated, and the node is the same.
///
/// @param network sends frames to peers
/// @param log makes records durable
/// @param snapshots the files of snapshots. Once a group is hosted, only background work uses them.
///   For which work may delete a file see [io.quorate.runtime.snapshot.SnapshotFiles]
/// @param background runs long operations
/// @param random draws timeouts, and the number that identifies this run of the process
/// @param wakeUp makes the node run soon; may be called by any thread, and often
/// @param events gets the node's events, on its thread; must not block
public record Ports(
    Network network,
    Log log,
    SnapshotStore snapshots,
    Background background,
    RandomGenerator random,
    Runnable wakeUp,
    Consumer<NodeEvent> events) {
  /// Without a subscriber for events.
  public Ports(
      Network network,
      Log log,
      SnapshotStore snapshots,
      Background background,
      RandomGenerator random,
      Runnable wakeUp) {
    this(network, log, snapshots, background, random, wakeUp, _ -> {});
  }

  /// Called on the node's thread only.
  public interface Network {
    /// Sends a frame, at most once, after those sent before to the same peer. Never blocks.
    ///
    /// @return false if it was certainly not sent
    boolean send(NodeId to, Parcel frame);

    /// As [#send(NodeId, Parcel)], but only after the frames that were sent in the same lane. That
    /// method sends in [Lane#LONG].
    default boolean send(NodeId to, Parcel frame, Lane lane) {
      return send(to, frame);
    }

    /// Whether frames for this peer wait here, because the connection is slow.
    default boolean isBacklogged(NodeId to) {
      return false;
    }
  }

  /// A log, by default one with a single segment that has room for everything. Called on the node's
  /// thread only.
  public interface Log {
    /// Makes the records durable, in order. Then [io.quorate.runtime.node.Node#durable] is called
    /// with this ticket or a later one. Tickets increase. If a write fails, the node stops.
    void write(long ticket, List<LogRecord> records);

    /// See [io.quorate.wal.Wal#read]. Unlike the others, this method is for background work.
    default List<LogRecord> read(List<RecordLocation> locations) throws IOException {
      throw new IOException("this log cannot be read");
    }

    /// The length of a segment.
    default long segmentBytes() {
      return Integer.MAX_VALUE;
    }

    /// Whether a segment has room for this record. [#write] fails otherwise.
    default boolean fits(LogRecord record) {
      return true;
    }

    /// See [io.quorate.wal.Wal#requireHealthy].
    default void requireHealthy() {}

    /// Whether the log has no room but the reserve, so that no commands must be taken.
    default boolean full() {
      return false;
    }

    /// Whether only the part of the reserve is left that is kept for votes, so that no entries must
    /// be written.
    default boolean reserveExhausted() {
      return false;
    }

    /// The segment of the last durable record. Later records go into this segment or a later one.
    default long segment() {
      return 1;
    }

    /// Segments before this one are not needed any more.
    default void dropBefore(long segment) {}

    /// See [io.quorate.wal.Wal#firstSegment].
    default long firstSegment() {
      return 1;
    }

    /// See [io.quorate.wal.Wal#endSegment].
    default boolean endSegment(long segment, boolean savesSpace) {
      return false;
    }

    /// See [io.quorate.runtime.GroupHost#diskSpace].
    default DiskSpace space() {
      return DiskSpace.UNKNOWN;
    }
  }

  /// Called on the node's thread only.
  public interface Background {
    /// Runs some work on another thread, and then passes its result to `done` on the node's thread.
    /// Several works may be under way at once. If one throws, the node stops.
    <T> void run(Callable<T> work, Consumer<T> done);

    /// As [#run], for work that may [#pause].
    default <T> void runPausable(Callable<T> work, Consumer<T> done) {
      run(work, done);
    }

    /// Blocks the calling work until the node's thread resumes it.
    ///
    /// @param onNodeThread gets the action that resumes the work
    /// @throws java.io.UncheckedIOException if the node stops meanwhile
    default void pause(Consumer<Runnable> onNodeThread) {
      throw new UnsupportedOperationException("this work runs on the node's thread");
    }
  }
}

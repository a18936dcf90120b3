package io.quorate.server.process;

import com.sun.management.UnixOperatingSystemMXBean;
import io.quorate.runtime.NodeOptions;
import io.quorate.store.PageCache;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/// Limits that protect the server's memory and file descriptors. They are derived from the machine
/// and the JVM, since etcd has no flags for them.
///
/// @param handshakeTimeout how long TLS and the detection of the protocol may take on a new
///   connection
/// @param stallTimeout how long a client may take to send a request over HTTP/1.1, or receive
///   nothing of an answer that is waiting
/// @param clientBytesMax memory for all client connections together, see
///   [io.quorate.grpc.memory.ClientMemory]
/// @param requestsMax number of requests in progress
/// @param commandBytesMax memory for all commands without an outcome
/// @param connectionsMax number of client connections
/// @param smallConnectionsMax the same for connections of ZooKeeper's clients without TLS, which
///   need less memory
/// @param parsedBytesMax memory for one parsed request; also for all large answers that are being
///   built together with all JSON that is being converted
/// @param storeBytesMax memory for the keys of all keyspaces
/// @param logBytesMax memory for log entries
public record ServerLimits(
    Duration handshakeTimeout,
    Duration stallTimeout,
    long clientBytesMax,
    int requestsMax,
    long commandBytesMax,
    int connectionsMax,
    int smallConnectionsMax,
    long parsedBytesMax,
    long storeBytesMax,
    long logBytesMax) {
  public static final Duration STALL_TIMEOUT = Duration.ofSeconds(60);

  private static final long COMMAND_BYTES_MIN = 16 << 20;

  /// File descriptors that are not available for clients: libraries, the log, snapshots, and
  /// connections of peers and monitoring.
  private static final long RESERVED_FILES = 256;

  /// What a server without clients has open. If few descriptors are left, clients get half of them.
  private static final long OWN_FILES = 100;

  /// Minimum memory of a connection, even if it is idle.
  private static final int CONNECTION_BYTES = 32 << 10;

  /// The same for one of ZooKeeper's clients without TLS, with its session. 3.3 kB were measured.
  private static final int SMALL_CONNECTION_BYTES = 8 << 10;

  /// Memory of a server that no other limit covers, minus the unassigned part of the heap. 15 MiB
  /// were measured.
  private static final long FIXED_BYTES = 8 << 20;

  /// Memory for connections that one request in progress needs, with a margin.
  private static final int REQUEST_BYTES = 64 << 10;

  /// The limits for the current process.
  public static ServerLimits ofProcess() {
    long files =
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
            ? system.getMaxFileDescriptorCount()
            : Long.MAX_VALUE;
    return of(Runtime.getRuntime().maxMemory(), files);
  }

  /// Computes the limits. Commands get less memory than connections, so that an overloaded server
  /// first refuses requests, with an error that clients understand, before it closes connections.
  ///
  /// The heap has room for twice the size of the store plus the log, because a member that has
  /// fallen behind loads the snapshot of another member while its old state is still in memory.
  /// Starting needs less memory, since there are no clients yet.
  ///
  /// @param filesMax number of file descriptors that the process may open
  public static ServerLimits of(long heapBytes, long filesMax) {
    long connectionFiles = Math.max((filesMax - OWN_FILES) / 2, filesMax - RESERVED_FILES);
    return new ServerLimits(
        Duration.ofSeconds(10),
        STALL_TIMEOUT,
        heapBytes / 4,
        (int) Math.min(NodeOptions.DEFAULT.requestsMax(), heapBytes / REQUEST_BYTES),
        Math.max(COMMAND_BYTES_MIN, heapBytes / 8),
        connections(connectionFiles, heapBytes / 4 / CONNECTION_BYTES),
        connections(connectionFiles, heapBytes / 4 / SMALL_CONNECTION_BYTES),
        heapBytes / 8,
        Math.max(heapBytes / 8, heapBytes / 8 * 3 - FIXED_BYTES),
        heapBytes / 8);
  }

  private static int connections(long files, long inMemory) {
    return Math.clamp(Math.min(files, inMemory), 1, Integer.MAX_VALUE);
  }

  /// Memory for values that are also in files. A long read, such as a backup, can fill twice as
  /// much, and in a small heap G1 needs two regions for a value that is just larger than one.
  public long pageBytesMax() {
    return Math.min(PageCache.DEFAULT_BYTES, logBytesMax / 2);
  }

  /// A copy with another limit for the keys of all keyspaces.
  public ServerLimits withStoreBytesMax(long bytes) {
    return new ServerLimits(
        handshakeTimeout,
        stallTimeout,
        clientBytesMax,
        requestsMax,
        commandBytesMax,
        connectionsMax,
        smallConnectionsMax,
        parsedBytesMax,
        bytes,
        logBytesMax);
  }
}

package io.quorate.server.base.process;

import com.sun.management.UnixOperatingSystemMXBean;
import io.quorate.memory.MemoryTable;
import io.quorate.memory.Share;
import io.quorate.runtime.NodeOptions;
import io.quorate.store.PageMemory;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/// Limits that protect the server's memory and file descriptors. They are derived from the machine
/// and the JVM, since etcd has no flags for them.
///
/// @param handshakeTimeout how long TLS and the detection of the protocol may take on a new
///   connection
/// @param stallTimeout how long a client may take to send a request over HTTP/1.1, or receive
///   nothing of an answer that is waiting
/// @param requestsMax number of requests in progress
/// @param connectionsMax number of client connections
/// @param smallConnectionsMax the same for connections of ZooKeeper's clients without TLS, which
///   need less memory
/// @param filesMax number of file descriptors that the process may open. The files of the data
///   lower the number of connections further while the server runs
/// @param memory the division of the heap
public record ServerLimits(
    Duration handshakeTimeout,
    Duration stallTimeout,
    int requestsMax,
    int connectionsMax,
    int smallConnectionsMax,
    long filesMax,
    MemoryTable memory) {
  public static final Duration STALL_TIMEOUT = Duration.ofSeconds(60);

  /// File descriptors that are neither for clients nor counted: libraries, logs, temporary files of
  /// backups and reports, handshakes of peers, and connections of monitoring.
  public static final long RESERVED_FILES = 256;

  /// What a server without data and clients usually has open. If few descriptors are left, clients
  /// get half of them.
  private static final long OWN_FILES = 100;

  /// Minimum memory of a connection, even if it is idle.
  private static final int CONNECTION_BYTES = 32 << 10;

  /// The same for one of ZooKeeper's clients without TLS, with its session. 3.3 kB were measured.
  private static final int SMALL_CONNECTION_BYTES = 8 << 10;

  /// Memory for connections that one request in progress needs, with a margin.
  private static final int REQUEST_BYTES = 64 << 10;

  // The launcher's formula for QUORATE_MEMORY; see docs/sizing.md.
  private static final long MEMORY_BYTES_MIN = 256L << 20;
  private static final long OFF_HEAP_BYTES = 144L << 20;

  /// The `QUORATE_MEMORY`, in bytes, that gives a server at least this heap.
  public static long memoryForHeap(long heapBytes) {
    return Math.max(MEMORY_BYTES_MIN, (heapBytes + OFF_HEAP_BYTES) * 16 / 15);
  }

  /// The limits for the current process. Its caches grow only if the launcher reports that the
  /// operator has chosen the size of the heap: they would fill any account, and by default the heap
  /// may be a quarter of the machine.
  public static ServerLimits ofProcess() {
    long files =
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
            ? system.getMaxFileDescriptorCount()
            : Long.MAX_VALUE;
    ServerLimits limits = of(Runtime.getRuntime().maxMemory(), files);
    return Boolean.getBoolean("quorate.heapIsChosen")
        ? limits
        : limits.with(
            Share.CACHES, Math.min(PageMemory.SERVER_CACHE_BYTES, limits.bytes(Share.CACHES)));
  }

  /// Computes the limits. Commands get less memory than connections, so that an overloaded server
  /// first refuses requests, with an error that clients understand, before it closes connections.
  ///
  /// @param filesMax number of file descriptors that the process may open
  public static ServerLimits of(long heapBytes, long filesMax) {
    long connectionFiles = connectionFiles(filesMax);
    return new ServerLimits(
        Duration.ofSeconds(10),
        STALL_TIMEOUT,
        (int) Math.min(NodeOptions.DEFAULT.requestsMax(), heapBytes / REQUEST_BYTES),
        connections(connectionFiles, heapBytes / 4 / CONNECTION_BYTES),
        connections(connectionFiles, heapBytes / 4 / SMALL_CONNECTION_BYTES),
        filesMax,
        MemoryTable.ofHeap(heapBytes));
  }

  /// How many more descriptors the process has open than a server usually has at its start, such as
  /// inherited ones, or the jars of an agent or of a program that embeds the server.
  ///
  /// @param dataFiles the open files of the node
  public static long extraFiles(long dataFiles) {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
        ? Math.max(0, system.getOpenFileDescriptorCount() - dataFiles - OWN_FILES)
        : 0;
  }

  /// How many of so many file descriptors client connections may take.
  public static long connectionFiles(long files) {
    return Math.max(0, Math.max((files - OWN_FILES) / 2, files - RESERVED_FILES));
  }

  private static int connections(long files, long inMemory) {
    return Math.clamp(Math.min(files, inMemory), 1, Integer.MAX_VALUE);
  }

  public long bytes(Share share) {
    return memory.bytes(share);
  }

  /// A copy in which one share of the memory has another size.
  public ServerLimits with(Share share, long bytes) {
    return new ServerLimits(
        handshakeTimeout,
        stallTimeout,
        requestsMax,
        connectionsMax,
        smallConnectionsMax,
        filesMax,
        memory.with(share, bytes));
  }
}

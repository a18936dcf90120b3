package io.quorate.grpc.memory;

import io.netty.channel.Channel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The memory that all client connections use together: partly received requests, requests in
/// progress, and answers that the client has not received.
///
/// If the limit is exceeded, the connection that uses most is closed, and so on until there is room
/// for requests again. So a client that floods the server or does not read its answers is affected
/// first. Commands have a lower limit of their own, at which they are refused with an error.
///
/// Thread-safe.
public final class ClientMemory {
  private static final Logger LOG = LoggerFactory.getLogger(ClientMemory.class);

  private static final long WARNING_NANOS = 1_000_000_000;

  private final long bytesMax;
  private long nextWarning = System.nanoTime();
  private final LongAdder held = new LongAdder();
  private final Set<ConnectionMemory> connections = ConcurrentHashMap.newKeySet();

  public ClientMemory(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// Starts accounting for a connection. Ends automatically when the connection is closed.
  public ConnectionMemory forConnection(Channel connection) {
    ConnectionMemory memory = new ConnectionMemory(this, connection);
    connections.add(memory);
    connection
        .closeFuture()
        .addListener(_ -> {
          connections.remove(memory);
          memory.end();
        });
    return memory;
  }

  /// The number of bytes in use.
  public long held() {
    return held.sum();
  }

  /// Whether there is room for so many more bytes without closing a connection soon. Allows callers
  /// to refuse a request with an error instead.
  boolean hasRoomFor(long bytes) {
    return held.sum() + bytes <= bytesMax - bytesMax / 8;
  }

  boolean hasRoomToHold(long bytes) {
    boolean hasRoom = held.sum() + bytes <= bytesMax / 2;
    if (!hasRoom && mayWarn()) {
      LOG.warn("clients use more than half of their {} bytes: refusing further watchers", bytesMax);
    }
    return hasRoom;
  }

  /// True once a second at most.
  private synchronized boolean mayWarn() {
    long now = System.nanoTime();
    boolean isDue = now - nextWarning >= 0;
    nextWarning = isDue ? now + WARNING_NANOS : nextWarning;
    return isDue;
  }

  /// Whether the limit is exceeded. Then the memory of closed connections is not released yet.
  boolean isExceeded() {
    return held.sum() > bytesMax;
  }

  void add(long bytes) {
    held.add(bytes);
    if (bytes > 0 && isExceeded()) {
      closeLargest();
    }
  }

  /// Closes the largest connections until the limit is met. Connections that are already being
  /// closed are not counted, because their memory will soon be released: no other connection should
  /// be closed for them.
  private synchronized void closeLargest() {
    long keptMax = bytesMax;
    while (true) {
      long bytes = 0;
      ConnectionMemory largest = null;
      for (ConnectionMemory memory : connections) {
        if (!memory.isClosing()) {
          bytes += memory.held();
          largest = largest == null || memory.held() > largest.held() ? memory : largest;
        }
      }
      if (largest == null || bytes <= keptMax) {
        return;
      }
      keptMax = bytesMax - bytesMax / 4;
      if (mayWarn()) {
        LOG.warn(
            "client connections use more than {} bytes: closed that of {}, which used {}",
            bytesMax,
            largest.client(),
            largest.held());
      }
      largest.close();
    }
  }
}

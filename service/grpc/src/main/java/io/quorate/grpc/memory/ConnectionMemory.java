package io.quorate.grpc.memory;

import io.netty.channel.Channel;
import java.net.SocketAddress;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The memory that a single client connection uses, as a part of [ClientMemory]. Thread-safe.
public final class ConnectionMemory {
  /// So much each call may hold, whatever the others do.
  private static final long OWN_BYTES = 64 << 10;

  private final ClientMemory memory;
  private final Channel connection;
  private final MemoryReservation reservation;
  private final AtomicLong unsent = new AtomicLong();
  private volatile boolean close;

  ConnectionMemory(ClientMemory memory, Channel connection) {
    this.memory = memory;
    this.connection = connection;
    this.reservation = new MemoryReservation(memory::add);
  }

  /// Adds or subtracts bytes. May cause this or another connection to be closed.
  public void add(long bytes) {
    reservation.add(bytes);
  }

  /// Adds memory that stays for as long as the client wants, such as that of a watcher, to a part
  /// of this connection. All clients together get half of the limit for that, so that requests have
  /// room.
  ///
  /// @return false if there is no room; nothing is added then
  public boolean hold(MemoryReservation part, long bytes) {
    boolean fits = bytes <= 0 || part.bytes() + bytes <= OWN_BYTES || memory.hasRoomToHold(bytes);
    if (fits) {
      part.add(bytes);
    }
    return fits;
  }

  /// Changes the size of large answers that are ready but not sent yet.
  public void addUnsent(long bytes) {
    unsent.addAndGet(bytes);
  }

  /// Whether large answers are waiting to be sent.
  public boolean hasUnsent() {
    return unsent.get() > 0;
  }

  /// Whether this connection can use so many more bytes without any connection being closed.
  public boolean hasRoomFor(long bytes) {
    return memory.hasRoomFor(bytes);
  }

  /// Whether all connections together use more memory than they may, so that some are being closed.
  public boolean isExceeded() {
    return memory.isExceeded();
  }

  /// Called when the connection is closed.
  void end() {
    reservation.end();
  }

  long held() {
    return reservation.bytes();
  }

  boolean isClosing() {
    return close;
  }

  @Nullable SocketAddress client() {
    return connection.remoteAddress();
  }

  /// Closes the connection immediately, without a graceful shutdown of gRPC, HTTP or TLS.
  void close() {
    close = true;
    connection.eventLoop().execute(() -> connection.unsafe().close(connection.voidPromise()));
  }
}

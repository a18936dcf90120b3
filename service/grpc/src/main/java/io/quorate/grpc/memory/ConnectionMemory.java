package io.quorate.grpc.memory;

import io.netty.channel.Channel;
import java.net.SocketAddress;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The memory that a single client connection uses, as a part of [ClientMemory]. Thread-safe.
public final class ConnectionMemory {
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

package io.quorate.grpc;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.quorate.grpc.memory.ConnectionMemory;
import io.quorate.grpc.memory.MemoryReservation;
import org.jspecify.annotations.Nullable;

/// Counts a gRPC call, and adds the memory that it uses to that of its connection.
///
/// - Each call adds a flat amount, which covers small requests and answers. Most calls therefore
///   update the sum only twice: at their start and end.
/// - A unary request counts with its decompressed size until the call ends, because handlers keep
///   references to it.
/// - Of a stream of requests, only the one that is being received counts.
/// - Answers on streams count until the client has read nearly all of them. Services send no more
///   of them when many are unread.
final class CallTracer implements CallConnection {
  private static final int CALL_BYTES = 8 << 10;

  /// Overhead of each received fragment of a message, however short it is.
  private static final int PART_BYTES = 256;

  /// Sizes up to this are covered by the flat amount.
  private static final int SMALL_BYTES = 4 << 10;

  /// How much a client may leave unread on a stream before it counts as slow.
  private static final int UNREAD_BYTES = 1 << 20;

  private final CallCounter counts;

  /// Thread-safe, because the answer may be sent by another thread while the call is being
  /// cancelled.
  private final MemoryReservation reservation;

  private final ConnectionMemory memory;

  /// A large answer that the client has not received yet.
  private volatile @Nullable MemoryReservation unsent;

  private volatile boolean closed;

  /// The bytes sent on a stream since the client had read all, and how many of them are counted.
  private long unread;

  private long unreadReserved;

  private final CallCounter.OfMethod method;
  private final boolean unary;
  private final long startedAt = System.nanoTime();

  // Sizes of the message that is being received. Used only by the event loop.
  private long arrived;
  private long arrivedReserved;

  /// Growth of the message by decompression that has not been added yet.
  private long expansion;

  /// Begins a call.
  ///
  /// @param memory of its connection
  /// @param headerBytes of its request; the call keeps them as bytes and as text
  CallTracer(
      CallCounter counts, MethodDescriptor<?, ?> method, ConnectionMemory memory, int headerBytes) {
    this.counts = counts;
    this.method = counts.started(method);
    this.unary = method.getType() == MethodType.UNARY;
    this.memory = memory;
    this.reservation = new MemoryReservation(memory::add);
    reservation.add(CALL_BYTES + 2L * Math.max(0, headerBytes - SMALL_BYTES / 2));
  }

  @Override
  public synchronized boolean update(boolean hasReadAll) {
    if (hasReadAll) {
      unread = 0;
    }
    if (unread != unreadReserved) {
      reservation.add(unread - unreadReserved);
      unreadReserved = unread;
    }
    return unread < UNREAD_BYTES;
  }

  @Override
  public boolean takesLongAnswers() {
    return true;
  }

  @Override
  public boolean hold(long bytes) {
    return memory.hold(reservation, bytes);
  }

  /// A [LongAnswer] begins, which holds so much until the call ends.
  void beginsLongAnswer(long bytes) {
    method.sent();
    reservation.add(bytes);
    awaitSent(bytes);
  }

  void answeredPart(long bytes) {
    counts.sent(bytes);
  }

  @Override
  public Object identity() {
    return memory;
  }

  @Override
  public boolean hasRoomFor(long bytes) {
    return memory.hasRoomFor(bytes);
  }

  @Override
  public boolean isMemoryExceeded() {
    return memory.isExceeded();
  }

  private synchronized void addUnread(long bytes) {
    unread += bytes;
  }

  /// A fragment of a message has arrived.
  void arrived(long bytes) {
    arrived += bytes + PART_BYTES;
    if (arrived > SMALL_BYTES) {
      reservation.add(arrived);
      arrivedReserved += arrived;
      arrived = 0;
    }
  }

  /// A message has arrived completely.
  void received(long bytes) {
    counts.received(bytes);
    method.received();
    arrived = 0;
    expansion = -bytes;
    if (!unary && arrivedReserved > 0) {
      reservation.add(-arrivedReserved);
      arrivedReserved = 0;
    }
  }

  /// Called repeatedly while a compressed message is being read.
  void decompressed(long bytes) {
    expansion += bytes;
    if (unary && expansion > SMALL_BYTES) {
      reservation.add(expansion);
      expansion = 0;
    }
  }

  /// An answer is ready to be sent.
  void answered(long bytes) {
    counts.sent(bytes);
    method.sent();
    if (unary && bytes > SMALL_BYTES) {
      reservation.add(bytes);
      awaitSent(bytes);
    } else if (!unary) {
      addUnread(bytes);
    }
  }

  /// Another thread may close the call at the same time. Whichever of the two comes second ends the
  /// reservation.
  private void awaitSent(long bytes) {
    MemoryReservation answer = new MemoryReservation(memory::addUnsent);
    unsent = answer;
    answer.add(bytes);
    if (closed) {
      answer.end();
    }
  }

  /// The call has ended.
  void ended(Status status) {
    method.handled(status, System.nanoTime() - startedAt);
    reservation.end();
    closed = true;
    MemoryReservation answer = unsent;
    if (answer != null) {
      answer.end();
    }
  }
}

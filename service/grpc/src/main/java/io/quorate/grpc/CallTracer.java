package io.quorate.grpc;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.netty.channel.Channel;
import io.quorate.memory.Account;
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

  private final Channel channel;
  private final CallCounter counts;
  private final String address;

  /// Thread-safe, because the answer may be sent by another thread while the call is being
  /// cancelled.
  private final Account memory;

  /// The part of the connection's account for large answers that are not sent yet.
  private final Account unsentAnswers;

  /// This call's part of [#unsentAnswers], if it has a large answer.
  private volatile @Nullable Account unsent;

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
  /// @param connection the account of its connection
  /// @param unsentAnswers the part of that account for large answers that are not sent yet
  /// @param headerBytes of its request; the call keeps them as bytes and as text
  CallTracer(
      Channel channel,
      CallCounter counts,
      MethodDescriptor<?, ?> method,
      String address,
      Account connection,
      Account unsentAnswers,
      int headerBytes) {
    this.channel = channel;
    this.counts = counts;
    this.address = address;
    this.method = counts.started(method);
    this.unary = method.getType() == MethodType.UNARY;
    this.memory = connection.part();
    this.unsentAnswers = unsentAnswers;
    memory.add(CALL_BYTES + 2L * Math.max(0, headerBytes - SMALL_BYTES / 2));
  }

  @Override
  public synchronized boolean update(boolean hasReadAll) {
    if (hasReadAll) {
      unread = 0;
    }
    if (unread != unreadReserved) {
      memory.add(unread - unreadReserved);
      unreadReserved = unread;
    }
    return unread < UNREAD_BYTES;
  }

  @Override
  public boolean takesLongAnswers() {
    return true;
  }

  @Override
  public boolean takesBatches() {
    return true;
  }

  @Override
  public boolean hold(long bytes, boolean isAssured) {
    return ClientHeadroom.hold(memory, bytes, isAssured);
  }

  /// A [LongAnswer] begins, which holds so much until the call ends.
  void beginsLongAnswer(long bytes) {
    method.sent();
    memory.add(bytes);
  }

  void answeredPart(long bytes) {
    counts.sent(bytes);
  }

  @Override
  public String address() {
    return address;
  }

  @Override
  public void assignTo(String keyspace) {
    channel.attr(ClientHeadroom.TENANT).set(keyspace);
  }

  @Override
  public Object identity() {
    return unsentAnswers;
  }

  @Override
  public boolean hasRoomFor(long bytes) {
    return ClientHeadroom.hasRoomFor(memory, bytes);
  }

  @Override
  public boolean isMemoryExceeded() {
    return memory.room() < 0;
  }

  private synchronized void addUnread(long bytes) {
    unread += bytes;
  }

  /// A fragment of a message has arrived.
  void arrived(long bytes) {
    arrived += bytes + PART_BYTES;
    if (arrived > SMALL_BYTES) {
      memory.add(arrived);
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
      memory.add(-arrivedReserved);
      arrivedReserved = 0;
    }
  }

  /// Called repeatedly while a compressed message is being read.
  void decompressed(long bytes) {
    expansion += bytes;
    if (unary && expansion > SMALL_BYTES) {
      memory.add(expansion);
      expansion = 0;
    }
  }

  /// Answers are ready to be sent.
  ///
  /// @param bytes of all of them
  void answered(int answers, long bytes) {
    counts.sent(bytes);
    for (int i = 0; i < answers; i++) {
      method.sent();
    }
    if (unary && bytes > SMALL_BYTES) {
      awaitSent(bytes);
    } else if (!unary) {
      addUnread(bytes);
    }
  }

  /// Counts the bytes of an answer that waits for its client; negative if they were sent.
  ///
  /// Another thread may close the call at the same time. Whichever of the two comes second closes
  /// the answer's account.
  synchronized void awaitSent(long bytes) {
    Account known = unsent;
    Account answer = known == null ? unsentAnswers.part() : known;
    unsent = answer;
    answer.add(bytes);
    if (closed) {
      answer.close();
    }
  }

  /// The call has ended.
  void ended(Status status) {
    method.handled(status, System.nanoTime() - startedAt);
    memory.close();
    closed = true;
    Account answer = unsent;
    if (answer != null) {
      answer.close();
    }
  }
}

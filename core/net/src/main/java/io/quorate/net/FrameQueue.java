package io.quorate.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import java.util.ArrayDeque;

/// The frames that wait for one connection, in their [Lane]s. The connection gets only as many as
/// it can send soon, so an urgent or a short frame does not wait behind megabytes on a slow link.
///
/// Owned by the loop.
final class FrameQueue extends ChannelInboundHandlerAdapter {
  /// While the connection has so many bytes to send, others wait here.
  static final int HANDED_OVER_BYTES = 64 << 10;

  /// @param number frames are numbered in the order in which they were added
  private record Waiting(ByteBuf frame, long number) {}

  private static final class Line {
    private final ArrayDeque<Waiting> frames = new ArrayDeque<>();
    private long bytes;

    void add(ByteBuf frame, long number) {
      frames.add(new Waiting(frame, number));
      bytes += frame.readableBytes();
    }

    ByteBuf take() {
      ByteBuf next = frames.remove().frame;
      bytes -= next.readableBytes();
      return next;
    }

    /// Whether its next frame was added before that of the other line.
    boolean isBefore(Line other) {
      return frames.element().number < other.frames.element().number;
    }

    boolean isEmpty() {
      return frames.isEmpty();
    }
  }

  private final Channel channel;
  private final int bytesMax;
  private final Line shortFrames = new Line();
  private final Line longFrames = new Line();
  private final Line bulkFrames = new Line();
  private long added;

  /// How many more bytes of short frames than of long ones were sent since both wait.
  private long shortAhead;

  /// How many more bytes of bulk frames than of others were sent since both wait.
  private long bulkAhead;

  /// Handed over since the last flush. With TLS the channel does not count these bytes yet.
  private long unflushedBytes;

  /// @param bytesMax frames are refused while their lane has at least so many bytes
  FrameQueue(Channel channel, int bytesMax) {
    this.channel = channel;
    this.bytesMax = bytesMax;
  }

  /// Frames in other lanes do not count.
  boolean isFull(Lane lane) {
    ChannelOutboundBuffer handedOver = channel.unsafe().outboundBuffer();
    return handedOver == null
        || waitingBytes(lane) + handedOver.totalPendingWriteBytes() >= bytesMax;
  }

  private long waitingBytes(Lane lane) {
    return switch (lane) {
      case URGENT -> 0;
      case SHORT -> shortFrames.bytes;
      case LONG -> longFrames.bytes;
      case BULK -> bulkFrames.bytes;
    };
  }

  /// Whether a frame that is added now has to wait for others.
  boolean isBacklogged() {
    return isAnyWaiting() || unflushedBytes >= HANDED_OVER_BYTES || !channel.isWritable();
  }

  private boolean isAnyWaiting() {
    return isAnyOrdinaryWaiting() || !bulkFrames.isEmpty();
  }

  private boolean isAnyOrdinaryWaiting() {
    return !shortFrames.isEmpty() || !longFrames.isEmpty();
  }

  /// Adds a frame behind the others of its lane.
  void add(ByteBuf frame, Lane lane) {
    if (lane == Lane.URGENT || !isBacklogged()) {
      handOver(frame);
      return;
    }
    Line line =
        switch (lane) {
          case SHORT -> shortFrames;
          case URGENT, LONG -> longFrames;
          case BULK -> bulkFrames;
        };
    line.add(frame, ++added);
  }

  void flush() {
    unflushedBytes = 0;
    channel.flush();
    continueSending();
  }

  /// Hands everything over, for a connection that is about to be closed.
  void flushAll() {
    while (isAnyWaiting()) {
      handOver(takeNext());
    }
    channel.flush();
  }

  private void continueSending() {
    while (isAnyWaiting() && channel.isWritable()) {
      handOver(takeNext());
      unflushedBytes = 0;
      channel.flush();
    }
  }

  /// Bulk frames get half of the connection if they need it.
  private ByteBuf takeNext() {
    if (bulkFrames.isEmpty() || !isAnyOrdinaryWaiting()) {
      bulkAhead = 0;
      return bulkFrames.isEmpty() ? takeNextOrdinary() : bulkFrames.take();
    }
    boolean isTurnOfBulk = bulkAhead < 0;
    ByteBuf next = isTurnOfBulk ? bulkFrames.take() : takeNextOrdinary();
    bulkAhead += isTurnOfBulk ? next.readableBytes() : -next.readableBytes();
    return next;
  }

  /// Both lanes get half of the rest if they need it. But long frames never overtake short ones:
  /// what they have may continue something that those have begun.
  private ByteBuf takeNextOrdinary() {
    if (shortFrames.isEmpty() || longFrames.isEmpty()) {
      shortAhead = 0;
      return (shortFrames.isEmpty() ? longFrames : shortFrames).take();
    }
    if (shortFrames.isBefore(longFrames)) {
      return shortFrames.take();
    }
    boolean isTurnOfShort = shortAhead <= 0;
    ByteBuf next = (isTurnOfShort ? shortFrames : longFrames).take();
    shortAhead += isTurnOfShort ? next.readableBytes() : -next.readableBytes();
    return next;
  }

  private void handOver(ByteBuf frame) {
    unflushedBytes += frame.readableBytes();
    var unused = channel.write(frame, channel.voidPromise());
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) throws Exception {
    continueSending();
    super.channelWritabilityChanged(context);
  }

  /// The connection has ended.
  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    while (isAnyWaiting()) {
      takeNext().release();
    }
  }
}

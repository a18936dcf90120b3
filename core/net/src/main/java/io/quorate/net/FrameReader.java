package io.quorate.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.quorate.bytes.Parcel;
import java.nio.ByteBuffer;

/// Reads frames of an admitted node and passes each one to the listener. Answers pings.
final class FrameReader extends ConnectionReader {
  private final long peer;
  private final FrameCodec codec;
  private final PeerMeter meter;

  FrameReader(ConnectionContext endpoint, long peer) {
    super(endpoint);
    this.peer = peer;
    this.codec = new FrameCodec(endpoint.options().frameBytesMax());
    this.meter = endpoint.meter().of(peer);
  }

  @Override
  void read(ChannelHandlerContext context, ByteBuf in) throws ProtocolViolation {
    int available = in.readableBytes();
    if (available < FrameCodec.HEADER) {
      return;
    }
    int length = FrameCodec.HEADER + codec.parcelLength(in.getInt(in.readerIndex()));
    if (available < length) {
      // Reserves space for the whole frame now: growing in steps would copy a long frame many
      // times.
      in.ensureWritable(length - available, false);
      return;
    }
    ByteBuffer bytes = in.nioBuffer(in.readerIndex(), length);
    in.skipBytes(length);
    if (length == FrameCodec.HEADER + FrameCodec.PING_BYTES) {
      answer(context, codec.decodePing(bytes));
      return;
    }
    Parcel frame = codec.decode(bytes);
    meter.received(length);
    endpoint.listener().received(peer, frame);
  }

  /// Drops the answer if the peer does not read its answers.
  private static void answer(ChannelHandlerContext context, int number) {
    if (context.channel().isWritable()) {
      ByteBuf answer = context.alloc().directBuffer(Integer.BYTES).writeInt(number);
      var unused = context.writeAndFlush(answer, context.voidPromise());
    }
  }
}

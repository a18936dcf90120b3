package io.quorate.zookeeper.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.quorate.bytes.Bytes;
import io.quorate.memory.Account;
import java.util.List;
import java.util.Optional;

/// Splits the bytes of a connection into frames. Passes on the content of each frame as [Bytes], or
/// [TooLong] or [Invalid]; or a [StatusCommand] that stands in place of the first frame.
public final class FrameDecoder extends ByteToMessageDecoder {
  /// The length of a handshake is less than half of this.
  private static final int HANDSHAKE_BYTES_MAX = 128;

  /// The numbers of a request and of its operation.
  private static final int HEADER_BYTES = 2 * Integer.BYTES;

  /// The C client sets all its watches again with one request. The node's thread needs about a
  /// third of a second for so many.
  private static final int SET_WATCHES_BYTES_MAX = 16 << 20;

  private final int bytesMax;
  private boolean isFirst = true;

  /// The bytes of a frame that has arrived in part.
  private final Account partialFrame;

  /// The rest of a frame that is too long.
  private long skipped;

  /// A request that is longer than allowed. Its content was skipped.
  public record TooLong(int xid, int operation, int length) {}

  /// A frame that cannot be from a client of ZooKeeper. Everything after it is skipped.
  public record Invalid(int length) {}

  public FrameDecoder(Account memory, int bytesMax) {
    this.partialFrame = memory.part();
    this.bytesMax = bytesMax;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (skipped > 0) {
      int now = (int) Math.min(skipped, in.readableBytes());
      in.skipBytes(now);
      skipped -= now;
      return;
    }
    if (in.readableBytes() < Integer.BYTES) {
      return;
    }
    int length = in.getInt(in.readerIndex());
    Optional<StatusCommand> command = isFirst ? StatusCommand.of(length) : Optional.empty();
    if (command.isPresent()) {
      in.skipBytes(in.readableBytes());
      skipped = Long.MAX_VALUE;
      out.add(command.get());
    } else if (length < 0 || (isFirst && length > HANDSHAKE_BYTES_MAX)) {
      in.skipBytes(in.readableBytes());
      skipped = Long.MAX_VALUE;
      out.add(new Invalid(length));
    } else if (length > bytesMax && !mayBeLong(length, in)) {
      refuse(length, in, out);
    } else if (in.readableBytes() - Integer.BYTES >= length) {
      partialFrame.set(0);
      in.skipBytes(Integer.BYTES);
      byte[] frame = new byte[length];
      in.readBytes(frame);
      isFirst = false;
      out.add(Bytes.wrap(frame));
    } else {
      partialFrame.set(in.readableBytes());
    }
  }

  private static boolean mayBeLong(int length, ByteBuf in) {
    return length <= SET_WATCHES_BYTES_MAX
        && in.readableBytes() >= Integer.BYTES + HEADER_BYTES
        && Operation.setsWatches(in.getInt(in.readerIndex() + HEADER_BYTES));
  }

  private void refuse(int length, ByteBuf in, List<Object> out) {
    if (in.readableBytes() >= Integer.BYTES + HEADER_BYTES) {
      in.skipBytes(Integer.BYTES);
      out.add(new TooLong(in.readInt(), in.readInt(), length));
      skipped = (long) length - HEADER_BYTES;
    }
  }
}

package io.quorate.grpc;

import io.grpc.Codec;
import io.grpc.Decompressor;
import io.grpc.KnownLength;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/// Divides the data of a call into messages. Each has a prefix: whether it is compressed, and its
/// length.
///
/// Most messages arrive in one frame of HTTP/2 and are parsed there. Only the others are copied.
final class RequestFrames {
  static final int PREFIX_BYTES = 5;

  private static final int COMPRESSED = 1;

  private final Decompressor decompressor;
  private final int messageBytesMax;
  private final CallTracer tracer;

  /// What has arrived and was not read.
  private ByteBuf data = Unpooled.EMPTY_BUFFER;

  private boolean isCompressed;

  /// Length of the next message; -1 if its prefix was not read.
  private int length = -1;

  RequestFrames(Decompressor decompressor, int messageBytesMax, CallTracer tracer) {
    this.decompressor = decompressor;
    this.messageBytesMax = messageBytesMax;
    this.tracer = tracer;
  }

  /// Adds a frame, which can be read until [#keepRest] is called.
  void add(ByteBuf frame) {
    if (data.isReadable()) {
      keep(frame);
    } else {
      data = frame;
    }
  }

  /// Copies what was not read of the last frame.
  void keepRest() {
    if (!data.isReadable()) {
      data = Unpooled.EMPTY_BUFFER;
    } else if (data instanceof CompositeByteBuf kept) {
      kept.discardReadComponents();
    } else {
      ByteBuf rest = data;
      data = Unpooled.EMPTY_BUFFER;
      keep(rest);
    }
  }

  private void keep(ByteBuf frame) {
    CompositeByteBuf all =
        data instanceof CompositeByteBuf begun
            ? begun
            : Unpooled.compositeBuffer(Integer.MAX_VALUE);
    all.addComponent(true, Unpooled.copiedBuffer(frame));
    data = all;
  }

  int unreadBytes() {
    return data.readableBytes();
  }

  boolean isInMessage() {
    return length >= 0 || data.isReadable();
  }

  /// Returns the next message, or null if it has not arrived completely. It must be read and closed
  /// before another method is called.
  ///
  /// @throws io.grpc.StatusRuntimeException if the prefix is invalid or the message too long
  @Nullable InputStream next() {
    if (length < 0) {
      if (data.readableBytes() < PREFIX_BYTES) {
        return null;
      }
      readPrefix();
    }
    if (data.readableBytes() < length) {
      return null;
    }
    ByteBuf message = data.readSlice(length);
    tracer.received(length, data.readableBytes(), unreadFragments());
    length = -1;
    InputStream stream = new Message(message);
    return isCompressed ? decompressed(stream) : stream;
  }

  private int unreadFragments() {
    return data.isReadable() && data instanceof CompositeByteBuf kept
        ? kept.numComponents() - kept.toComponentIndex(kept.readerIndex())
        : 0;
  }

  private void readPrefix() {
    int flags = data.readUnsignedByte();
    if ((flags & ~COMPRESSED) != 0) {
      throw Status.INTERNAL
          .withDescription("gRPC frame header malformed: reserved bits not zero")
          .asRuntimeException();
    }
    isCompressed = flags == COMPRESSED;
    int next = data.readInt();
    if (next < 0 || next > messageBytesMax) {
      throw Status.RESOURCE_EXHAUSTED
          .withDescription(
              ("grpc: received message larger than max (%d vs. %d); the server's --max-request-bytes sets"
                      + " the limit")
                  .formatted(Integer.toUnsignedLong(next), messageBytesMax))
          .asRuntimeException();
    }
    length = next;
  }

  private InputStream decompressed(InputStream stream) {
    if (decompressor.equals(Codec.Identity.NONE)) {
      throw Status.INTERNAL
          .withDescription("Can't decode compressed gRPC message as compression not configured")
          .asRuntimeException();
    }
    try {
      return new Decompressed(decompressor.decompress(stream));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private final class Message extends ByteBufInputStream implements KnownLength {
    Message(ByteBuf message) {
      super(message);
    }

    /// Frees the fragments of the message.
    @Override
    public void close() {
      if (data instanceof CompositeByteBuf kept) {
        kept.discardReadComponents();
      }
    }
  }

  /// Counts the bytes of a message while it is decompressed, and limits them.
  private final class Decompressed extends FilterInputStream {
    private long count;

    Decompressed(InputStream stream) {
      super(stream);
    }

    @Override
    public int read() throws IOException {
      int next = in.read();
      count(next < 0 ? 0 : 1);
      return next;
    }

    @Override
    public int read(byte[] target, int from, int bytes) throws IOException {
      int read = in.read(target, from, bytes);
      count(Math.max(0, read));
      return read;
    }

    @Override
    public long skip(long bytes) throws IOException {
      long skipped = in.skip(bytes);
      count(skipped);
      return skipped;
    }

    private void count(long bytes) {
      count += bytes;
      if (count > messageBytesMax) {
        throw Status.RESOURCE_EXHAUSTED
            .withDescription("Decompressed gRPC message exceeds maximum size " + messageBytesMax)
            .asRuntimeException();
      }
    }
  }
}

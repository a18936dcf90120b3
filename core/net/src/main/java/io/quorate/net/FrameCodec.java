package io.quorate.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.quorate.bytes.MalformedParcelException;
import io.quorate.bytes.Parcel;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// Encodes and decodes frames. The package description has the format. Not thread-safe.
public final class FrameCodec {
  /// The length of the header.
  public static final int HEADER = 8;

  /// The length of a ping, which has a number in place of a parcel. Every parcel is longer.
  static final int PING_BYTES = 4;

  private final int parcelBytesMax;
  private final CRC32C crc = new CRC32C();

  public FrameCodec(int parcelBytesMax) {
    this.parcelBytesMax = parcelBytesMax;
  }

  /// Copies the parcel once, into a buffer for the socket.
  ///
  /// @throws IllegalArgumentException if the parcel is longer than allowed
  ByteBuf encode(ByteBufAllocator allocator, Parcel parcel) {
    int length = encodedLength(parcel);
    ByteBuf frame = allocator.directBuffer(length, length);
    encode(parcel, frame.nioBuffer(0, length));
    return frame.writerIndex(length);
  }

  /// @param number that the answer repeats
  ByteBuf encodePing(ByteBufAllocator allocator, int number) {
    ByteBuf frame = allocator.directBuffer(HEADER + PING_BYTES, HEADER + PING_BYTES);
    frame.writeInt(PING_BYTES).writeInt(0).writeInt(number);
    ByteBuffer bytes = frame.nioBuffer().position(HEADER);
    return frame.setInt(4, checksum(bytes, PING_BYTES));
  }

  /// The length of the frame for a parcel.
  ///
  /// @throws IllegalArgumentException if the parcel is longer than allowed
  public int encodedLength(Parcel parcel) {
    int length = parcel.encodedLength();
    if (length > parcelBytesMax) {
      throw new IllegalArgumentException(
          "the frame has %d bytes, allowed are %d".formatted(length, parcelBytesMax));
    }
    return HEADER + length;
  }

  /// Writes a frame.
  ///
  /// @param target a buffer of exactly [#encodedLength] bytes
  public void encode(Parcel parcel, ByteBuffer target) {
    target.putInt(target.limit() - HEADER).putInt(0);
    parcel.encode(target);
    target.position(HEADER);
    target.putInt(4, checksum(target, parcel.coverLength()));
  }

  /// Checks the length of a frame's parcel.
  ///
  /// @param length the first four bytes of the frame
  /// @throws ProtocolViolation if it is longer than allowed
  public int parcelLength(int length) throws ProtocolViolation {
    if (length < 0 || length > parcelBytesMax) {
      throw new ProtocolViolation(
          "frame too long",
          "%d bytes, allowed are %d".formatted(Integer.toUnsignedLong(length), parcelBytesMax));
    }
    return length;
  }

  /// @param frame a whole frame, between position and limit
  public Parcel decode(ByteBuffer frame) throws ProtocolViolation {
    try {
      frame = frame.slice().position(HEADER);
      requireChecksum(frame, Parcel.coverLength(frame));
      return Parcel.decode(frame);
    } catch (MalformedParcelException malformed) {
      throw new ProtocolViolation("malformed frame", String.valueOf(malformed.getMessage()));
    }
  }

  /// @param frame a whole frame, of [#PING_BYTES] bytes behind its header
  /// @return the number of the ping
  int decodePing(ByteBuffer frame) throws ProtocolViolation {
    frame = frame.slice().position(HEADER);
    requireChecksum(frame, PING_BYTES);
    return frame.getInt();
  }

  /// @param frame positioned behind its header
  private void requireChecksum(ByteBuffer frame, int coverLength) throws ProtocolViolation {
    if (checksum(frame, coverLength) != frame.getInt(4)) {
      throw new ProtocolViolation("altered frame", "it does not match its checksum");
    }
  }

  /// @param frame positioned behind its header
  private int checksum(ByteBuffer frame, int coverLength) {
    crc.reset();
    crc.update(frame.slice(0, 4));
    Parcel.update(crc, frame, coverLength);
    return (int) crc.getValue();
  }
}

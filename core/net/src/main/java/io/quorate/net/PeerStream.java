package io.quorate.net;

import io.netty.buffer.Unpooled;
import io.quorate.bytes.Bytes;
import io.quorate.net.HandshakeMessage.Hello;
import io.quorate.net.HandshakeMessage.Inquiry;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;

/// Splits the bytes that a dialer sends into messages, for a proxy between two nodes. Does not work
/// with TLS.
///
/// Frames are not validated; the receiving node does that.
public final class PeerStream {
  private final DataInputStream in;
  private final FrameCodec codec = new FrameCodec(PeerOptions.DEFAULTS.frameBytesMax());

  public PeerStream(InputStream in) {
    this.in = new DataInputStream(in);
  }

  /// The first message of a connection.
  ///
  /// @param bytes the whole message
  /// @param from the id of the dialing node, or 0 if it has none yet
  /// @param to the id of the intended node; empty for an inquiry
  public record Opening(Bytes bytes, long from, Optional<Long> to) {}

  /// Reads the first message.
  ///
  /// @throws IOException if there is none, or it is not valid
  public Opening opening() throws IOException {
    byte[] header = in.readNBytes(HandshakeCodec.HEADER);
    if (header.length < HandshakeCodec.HEADER) {
      throw new EOFException("the connection ended before it began");
    }
    int bodyLength =
        Short.toUnsignedInt(ByteBuffer.wrap(header).getShort(HandshakeCodec.HEADER - Short.BYTES));
    byte[] message = new byte[header.length + bodyLength + HandshakeCodec.CHECKSUM];
    System.arraycopy(header, 0, message, 0, header.length);
    in.readFully(message, header.length, message.length - header.length);
    return opening(message);
  }

  private static Opening opening(byte[] message) throws IOException {
    try {
      Bytes bytes = Bytes.wrap(message);
      HandshakeMessage first = HandshakeCodec.decode(Unpooled.wrappedBuffer(message)).orElseThrow();
      if (first instanceof Hello hello) {
        return new Opening(bytes, hello.from().node(), Optional.of(hello.to()));
      }
      if (first instanceof Inquiry inquiry) {
        return new Opening(bytes, inquiry.node(), Optional.empty());
      }
      throw new IOException("neither a hello nor an inquiry");
    } catch (ProtocolViolation e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /// Reads the next frame. Empty if the connection has ended.
  ///
  /// @throws IOException if it exceeds the maximum length, or the connection breaks
  public Optional<Bytes> frame() throws IOException {
    try {
      int length = in.readInt();
      byte[] frame = new byte[FrameCodec.HEADER + codec.parcelLength(length)];
      ByteBuffer.wrap(frame).putInt(length);
      in.readFully(frame, Integer.BYTES, frame.length - Integer.BYTES);
      return Optional.of(Bytes.wrap(frame));
    } catch (EOFException e) {
      return Optional.empty();
    } catch (ProtocolViolation e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}

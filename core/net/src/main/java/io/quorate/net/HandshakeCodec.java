package io.quorate.net;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.quorate.bytes.Bytes;
import io.quorate.net.HandshakeMessage.Answer;
import io.quorate.net.HandshakeMessage.Code;
import io.quorate.net.HandshakeMessage.Dismissal;
import io.quorate.net.HandshakeMessage.Foreign;
import io.quorate.net.HandshakeMessage.Hello;
import io.quorate.net.HandshakeMessage.Inquiry;
import io.quorate.net.HandshakeMessage.Join;
import io.quorate.net.HandshakeMessage.PageRequest;
import io.quorate.net.HandshakeMessage.Refusal;
import io.quorate.net.HandshakeMessage.Welcome;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/// Encodes and decodes messages of the handshake. The package description has the format.
final class HandshakeCodec {
  static final int VERSION = 2;

  /// It has no introductions. Messages that need none are sent in it, so that all releases read
  /// them.
  private static final int FIRST_VERSION = 1;

  static final int INTRODUCTION_MAX = 128;

  private static final int MAGIC = 0x5152504e;

  /// The first bytes of a TLS record.
  private static final int TLS_HANDSHAKE = 0x1603;

  private static final int TLS_ALERT = 0x1503;

  /// `GET `, the beginning of a request of HTTP.
  private static final int HTTP_GET = 0x47455420;

  private static final String HTTP_END = "\r\n\r\n";
  private static final int HTTP_BYTES_MAX = 8 << 10;

  private static final byte HELLO = 1;
  private static final byte WELCOME = 2;
  private static final byte REFUSAL = 3;
  private static final byte INQUIRY = 4;
  private static final byte ANSWER = 5;
  private static final byte DISMISSAL = 6;
  private static final byte JOIN = 7;

  /// The length of the header. Its last two bytes hold the length of the body.
  static final int HEADER = 9;

  /// The length of the checksum after the body.
  static final int CHECKSUM = 4;

  static final int BODY_MAX = 512;

  /// The maximum length of an answer. Only [InquiryClient] reads answers.
  static final int ANSWER_MAX = 65_535;

  private static final int TEXT_MAX = 256;
  private static final int IDENTITY = 24;

  private HandshakeCodec() {}

  /// @throws IllegalArgumentException for a [Foreign] message or a [PageRequest], which are never
  ///   sent, and for an answer that is too long
  static ByteBuf encode(ByteBufAllocator allocator, HandshakeMessage message) {
    ByteBuffer target = ByteBuffer.allocate(HEADER + bodyMax(message) + CHECKSUM);
    target.position(HEADER);
    Optional<Bytes> introduction = introduction(message);
    introduction.ifPresent(bytes -> putIntroduction(target, bytes));
    byte kind = putBody(target, message);
    int end = target.position();
    target
        .putInt(0, MAGIC)
        .putShort(4, (short) (introduction.isPresent() ? VERSION : FIRST_VERSION))
        .put(6, kind);
    target.putShort(7, (short) (end - HEADER));
    target.putInt(end, checksum(target, end)).position(0).limit(end + CHECKSUM);
    return allocator.directBuffer(target.remaining()).writeBytes(target);
  }

  private static Optional<Bytes> introduction(HandshakeMessage message) {
    if (message instanceof Hello hello) {
      return hello.introduction();
    }
    if (message instanceof Welcome welcome) {
      return welcome.introduction();
    }
    return message instanceof Dismissal dismissal
        ? Optional.of(dismissal.introduction())
        : Optional.empty();
  }

  private static void putIntroduction(ByteBuffer target, Bytes introduction) {
    if (introduction.length() > INTRODUCTION_MAX) {
      throw new IllegalArgumentException(
          "an introduction of %d bytes, allowed are %d"
              .formatted(introduction.length(), INTRODUCTION_MAX));
    }
    introduction.writeTo(target.put((byte) introduction.length()));
  }

  private static Bytes introduction(ByteBuffer body) throws ProtocolViolation {
    int length = body.hasRemaining() ? Byte.toUnsignedInt(body.get()) : Integer.MAX_VALUE;
    if (length > body.remaining()) {
      throw malformed("the introduction is incomplete");
    }
    byte[] bytes = new byte[length];
    body.get(bytes);
    return Bytes.wrap(bytes);
  }

  private static int bodyMax(HandshakeMessage message) {
    if (!(message instanceof Answer answer)) {
      return BODY_MAX;
    }
    int length = answer.content().length();
    if (length > ANSWER_MAX) {
      throw new IllegalArgumentException(
          "an answer of %d bytes, allowed are %d".formatted(length, ANSWER_MAX));
    }
    return length;
  }

  /// Writes the body.
  ///
  /// @return the kind of the message
  private static byte putBody(ByteBuffer target, HandshakeMessage message) {
    if (message instanceof Hello hello) {
      putIdentity(target, hello.from()).putLong(hello.to()).put(settings(hello.from()));
      return HELLO;
    }
    if (message instanceof Welcome welcome) {
      putIdentity(target, welcome.from()).put(settings(welcome.from()));
      return WELCOME;
    }
    if (message instanceof Refusal refusal) {
      byte[] text = refusal.text().getBytes(UTF_8);
      target.put(refusal.code().number()).put(text, 0, Math.min(text.length, TEXT_MAX));
      return REFUSAL;
    }
    if (message instanceof Dismissal dismissal) {
      putBody(putIdentity(target, dismissal.from()), dismissal.refusal());
      return DISMISSAL;
    }
    if (message instanceof Inquiry inquiry) {
      target.putLong(inquiry.node());
      return INQUIRY;
    }
    if (message instanceof Join join) {
      join.request().writeTo(target);
      return JOIN;
    }
    if (message instanceof Answer answer) {
      answer.content().writeTo(target);
      return ANSWER;
    }
    throw new IllegalArgumentException(message.toString());
  }

  static Optional<HandshakeMessage> decode(ByteBuf in) throws ProtocolViolation {
    return decode(in, BODY_MAX);
  }

  /// Reads one message from `in`. Empty while it is incomplete. Other data is rejected after its
  /// first four bytes.
  static Optional<HandshakeMessage> decode(ByteBuf in, int bodyMax) throws ProtocolViolation {
    int start = in.readerIndex();
    int available = in.readableBytes();
    if (available >= 4 && in.getInt(start) == HTTP_GET) {
      return pageRequest(in);
    }
    if (available >= 4 && in.getInt(start) != MAGIC) {
      throw new ProtocolViolation("not a peer", beginning(in.getInt(start)));
    }
    if (available < HEADER) {
      return Optional.empty();
    }
    int length = in.getUnsignedShort(start + 7);
    if (length > bodyMax) {
      throw malformed("%d bytes, allowed are %d".formatted(length, bodyMax));
    }
    if (available < HEADER + length + CHECKSUM) {
      return Optional.empty();
    }
    ByteBuffer encoded = ByteBuffer.allocate(HEADER + length + CHECKSUM);
    in.readBytes(encoded);
    encoded.flip();
    if (checksum(encoded, HEADER + length) != encoded.getInt(HEADER + length)) {
      throw malformed("it does not match its checksum");
    }
    int version = Short.toUnsignedInt(encoded.getShort(4));
    return Optional.of(message(version, encoded.get(6), encoded.slice(HEADER, length)));
  }

  private static Optional<HandshakeMessage> pageRequest(ByteBuf in) throws ProtocolViolation {
    String request = in.toString(US_ASCII);
    if (request.length() > HTTP_BYTES_MAX) {
      throw new ProtocolViolation("not a peer", "sends a long request of HTTP");
    }
    if (!request.contains(HTTP_END)) {
      return Optional.empty();
    }
    in.skipBytes(in.readableBytes());
    return Optional.of(new PageRequest(request.split("[ \r]", 3)[1]));
  }

  private static String beginning(int bytes) {
    String text = "begins with %08x".formatted(bytes);
    return TLS_HANDSHAKE == bytes >>> 16 || TLS_ALERT == bytes >>> 16
        ? text + ", which is TLS: the one side has an https address for the other's http"
        : text;
  }

  private static HandshakeMessage message(int version, byte kind, ByteBuffer body)
      throws ProtocolViolation {
    if (kind == REFUSAL) {
      return refusal(body);
    }
    if (version != VERSION && version != FIRST_VERSION) {
      return new Foreign(version);
    }
    Optional<Bytes> introduction =
        version == VERSION ? Optional.of(introduction(body)) : Optional.empty();
    if (kind == DISMISSAL && introduction.isPresent() && body.remaining() > IDENTITY) {
      NodeIdentity from = new NodeIdentity(body.getLong(), body.getLong(), body.getLong());
      return new Dismissal(from, introduction.get(), refusal(body));
    }
    if (kind == HELLO && isIdentityAnd(8, body)) {
      long cluster = body.getLong();
      long node = body.getLong();
      long incarnation = body.getLong();
      long to = body.getLong();
      return new Hello(new NodeIdentity(cluster, node, incarnation, text(body)), to, introduction);
    }
    if (kind == WELCOME && isIdentityAnd(0, body)) {
      return new Welcome(
          new NodeIdentity(body.getLong(), body.getLong(), body.getLong(), text(body)),
          introduction);
    }
    if (kind == INQUIRY && body.remaining() == 8) {
      return new Inquiry(body.getLong());
    }
    if (kind == JOIN) {
      return new Join(Bytes.copyOf(body, body.remaining()));
    }
    if (kind == ANSWER) {
      return new Answer(Bytes.copyOf(body, body.remaining()));
    }
    throw malformed("kind %d with %d bytes".formatted(kind, body.remaining()));
  }

  private static Refusal refusal(ByteBuffer body) throws ProtocolViolation {
    if (!body.hasRemaining()) {
      throw malformed("a refusal without a code");
    }
    Code code = Code.of(body.get());
    return new Refusal(code, text(body));
  }

  private static ByteBuffer putIdentity(ByteBuffer target, NodeIdentity identity) {
    return target
        .putLong(identity.cluster())
        .putLong(identity.node())
        .putLong(identity.incarnation());
  }

  private static byte[] settings(NodeIdentity identity) {
    return identity.clusterSettings().getBytes(UTF_8);
  }

  /// Whether a body may hold an identity, with its settings at the end, and so many bytes more.
  private static boolean isIdentityAnd(int more, ByteBuffer body) {
    int settingsBytes = body.remaining() - IDENTITY - more;
    return settingsBytes >= 0 && settingsBytes <= NodeIdentity.SETTINGS_BYTES_MAX;
  }

  /// Reads the rest of a body as text for the log. Control characters are replaced, so that the
  /// sender cannot forge log lines, and invalid UTF-8 does not make the text longer.
  private static String text(ByteBuffer body) {
    return UTF_8.decode(body).toString().replaceAll("\\p{Cntrl}|\uFFFD", "?");
  }

  private static int checksum(ByteBuffer encoded, int length) {
    CRC32C crc = new CRC32C();
    crc.update(encoded.slice(0, length));
    return (int) crc.getValue();
  }

  private static ProtocolViolation malformed(String detail) {
    return new ProtocolViolation("malformed handshake", detail);
  }
}

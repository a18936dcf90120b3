package io.quorate.server.call.forward;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.grpc.ErrorText;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.RequestParser;
import io.quorate.server.keyspace.request.SessionToken;
import io.quorate.server.keyspace.request.SessionToken.MalformedTokenException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/// The encoding of the values in forwarded calls.
final class Wire {
  private Wire() {}

  static Decoder<IllegalArgumentException> decoder(Bytes bytes) {
    return Decoder.of(bytes, IllegalArgumentException::new);
  }

  static void writeText(String text, Encoder out) {
    out.bytes(Bytes.utf8(text));
  }

  static String readText(Decoder<IllegalArgumentException> in) {
    return in.bytes().toUtf8();
  }

  static void writeDuration(Optional<Duration> duration, Encoder out) {
    out.flag(duration.isPresent());
    duration.ifPresent(present -> out.u64(present.toNanos()));
  }

  static Optional<Duration> readDuration(Decoder<IllegalArgumentException> in) {
    return in.flag() ? Optional.of(Duration.ofNanos(in.u64())) : Optional.empty();
  }

  static Optional<SessionToken> readSessionToken(Decoder<IllegalArgumentException> in) {
    String text = readText(in);
    try {
      return text.isEmpty() ? Optional.empty() : Optional.of(SessionToken.of(text));
    } catch (MalformedTokenException e) {
      throw new IllegalArgumentException("a malformed session token", e);
    }
  }

  static Bytes encode(Status status) {
    Encoder out = new Encoder().u8(status.getCode().value()).flag(Errors.isWithoutEffect(status));
    return out.raw(
            Bytes.utf8(
                ErrorText.shortened(Objects.requireNonNullElse(status.getDescription(), ""))))
        .toBytes();
  }

  static <M> Bytes encode(Marshaller<M> marshaller, M message) {
    if (message instanceof MessageLite plain) {
      return Bytes.wrap(plain.toByteArray());
    }
    try (InputStream encoded = marshaller.stream(message)) {
      ByteArrayOutputStream out = new ByteArrayOutputStream(encoded.available());
      var _ = ((Drainable) encoded).drainTo(out);
      return Bytes.wrap(out.toByteArray());
    } catch (IOException e) {
      throw new IllegalStateException("cannot encode a message in memory", e);
    }
  }

  static Status status(Bytes encoded) {
    Decoder<IllegalArgumentException> in = decoder(encoded);
    Status code = Status.fromCodeValue(in.u8());
    Status status = in.flag() ? Errors.withoutEffect(code) : code;
    return in.atEnd() ? status : status.withDescription(in.rest().toUtf8());
  }

  /// Parses a response, which is nested as deep as its request.
  @SuppressWarnings("unchecked") // the prototype determines the message type
  static <M> M parse(Marshaller<M> usual, Bytes encoded) {
    Marshaller<M> deep =
        usual instanceof PrototypeMarshaller<M> known
                && known.getMessagePrototype() instanceof Message prototype
            ? (Marshaller<M>)
                ProtoUtils.marshallerWithRecursionLimit(
                    prototype, RequestParser.NESTED_MESSAGES_MAX)
            : usual;
    return deep.parse(new MessageInput(encoded));
  }

  /// With a known length, the parser needs no buffer of its own.
  private static final class MessageInput extends ByteArrayInputStream implements KnownLength {
    MessageInput(Bytes message) {
      super(message.toArray());
    }
  }
}

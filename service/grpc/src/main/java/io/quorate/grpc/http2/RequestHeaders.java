package io.quorate.grpc.http2;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Exception.StreamException;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Headers.PseudoHeaderName;
import io.netty.handler.codec.http2.Http2HeadersDecoder;
import io.netty.util.AsciiString;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The headers of the request that was read last. A connection uses one object for all of them. It
/// is a plain list, because requests have few headers.
public final class RequestHeaders {
  private static final int FIELD_OVERHEAD = 32;

  /// Name and value in turns, without the pseudo-headers.
  private final List<AsciiString> fields = new ArrayList<>();

  /// A bit for each pseudo-header that the request has.
  private int pseudoHeaders;

  private AsciiString method = AsciiString.EMPTY_STRING;
  private AsciiString path = AsciiString.EMPTY_STRING;
  private AsciiString authority = AsciiString.EMPTY_STRING;
  private @Nullable StreamException mistake;
  private int bytes;

  RequestHeaders() {}

  public AsciiString method() {
    return method;
  }

  public AsciiString path() {
    return path;
  }

  /// Empty if the request names none.
  public AsciiString authority() {
    return authority;
  }

  /// The size of all headers, as HTTP/2 counts it (§6.5.2).
  public int bytes() {
    return bytes;
  }

  /// Visits all but the pseudo-headers.
  public void forEach(BiConsumer<AsciiString, AsciiString> visitor) {
    for (int i = 0; i < fields.size(); i += 2) {
      visitor.accept(fields.get(i), fields.get(i + 1));
    }
  }

  boolean hasPseudoHeaders() {
    return pseudoHeaders != 0;
  }

  /// Whether a request has what each one needs (§8.3.1).
  boolean isComplete() {
    return !method.isEmpty()
        && !path.isEmpty()
        && (pseudoHeaders & bit(PseudoHeaderName.SCHEME)) != 0;
  }

  /// -1 if the request names none; less if it is no length.
  long contentLength() {
    AsciiString text = get(HttpHeaderNames.CONTENT_LENGTH);
    try {
      return text == null ? -1 : text.parseLong() < 0 ? -2 : text.parseLong();
    } catch (NumberFormatException _) {
      return -2;
    }
  }

  /// The value of the first header with this name.
  public @Nullable AsciiString get(AsciiString name) {
    for (int i = 0; i < fields.size(); i += 2) {
      if (fields.get(i).equals(name)) {
        return fields.get(i + 1);
      }
    }
    return null;
  }

  /// Name and value in turns, without the pseudo-headers. The arrays must not be changed.
  public byte[][] toArrays() {
    byte[][] arrays = new byte[fields.size()][];
    for (int i = 0; i < arrays.length; i++) {
      AsciiString text = fields.get(i);
      arrays[i] = text.isEntireArrayUsed() ? text.array() : text.toByteArray();
    }
    return arrays;
  }

  /// Why the headers are too long or malformed, if they are. The connection can go on.
  @Nullable StreamException mistake() {
    return mistake;
  }

  /// A decoder that fills this object instead of those that it returns.
  Http2HeadersDecoder decoder(int bytesMax) {
    Http2Headers receiver =
        new DefaultHttp2Headers(false) {
          @Override
          public Http2Headers add(CharSequence name, CharSequence value) {
            addField(AsciiString.of(name), AsciiString.of(value));
            return this;
          }
        };
    return new DefaultHttp2HeadersDecoder(true, bytesMax) {
      @Override
      protected Http2Headers newHeaders() {
        return receiver;
      }

      @Override
      public Http2Headers decodeHeaders(int stream, ByteBuf block) throws Http2Exception {
        try {
          return super.decodeHeaders(stream, block);
        } catch (StreamException e) {
          mistake = e;
          return receiver;
        }
      }
    };
  }

  /// Prepares for the next request, and releases what was in this one.
  void clear() {
    fields.clear();
    pseudoHeaders = 0;
    method = AsciiString.EMPTY_STRING;
    path = AsciiString.EMPTY_STRING;
    authority = AsciiString.EMPTY_STRING;
    mistake = null;
    bytes = 0;
  }

  /// @throws IllegalArgumentException if the name is not allowed (§8.2.1, §8.3)
  private void addField(AsciiString name, AsciiString value) {
    bytes += name.length() + value.length() + FIELD_OVERHEAD;
    if (PseudoHeaderName.hasPseudoHeaderFormat(name)) {
      addPseudoHeader(PseudoHeaderName.getPseudoHeader(name), value);
      return;
    }
    if (name.isEmpty() || !hasOnlyAllowedCharacters(name)) {
      throw new IllegalArgumentException("not the name of a header");
    }
    fields.add(name);
    fields.add(value);
  }

  private static boolean hasOnlyAllowedCharacters(AsciiString name) {
    byte[] bytes = name.array();
    for (int i = name.arrayOffset(); i < name.arrayOffset() + name.length(); i++) {
      byte next = bytes[i];
      if (next <= ' ' || next == 0x7f || next == ':' || (next >= 'A' && next <= 'Z')) {
        return false;
      }
    }
    return true;
  }

  @SuppressWarnings("EnumOrdinal") // the bits are not stored
  private static int bit(PseudoHeaderName name) {
    return 1 << name.ordinal();
  }

  private void addPseudoHeader(@Nullable PseudoHeaderName name, AsciiString value) {
    if (name == null || !name.isRequestOnly() || (pseudoHeaders & bit(name)) != 0) {
      throw new IllegalArgumentException("a pseudo-header is unknown or repeated");
    }
    pseudoHeaders |= bit(name);
    switch (name) {
      case METHOD -> method = value;
      case PATH -> path = value;
      case AUTHORITY -> authority = value;
      default -> {}
    }
  }
}

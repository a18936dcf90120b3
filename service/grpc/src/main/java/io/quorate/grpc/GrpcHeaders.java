package io.quorate.grpc;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.grpc.InternalMetadata;
import io.grpc.InternalStatus;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.internal.GrpcUtil;
import io.grpc.internal.TransportFrameUtil;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import io.quorate.grpc.http2.RequestHeaders;

/// Converts the metadata of gRPC from and to headers of HTTP/2.
final class GrpcHeaders {
  static final AsciiString CONTENT_TYPE = AsciiString.cached("content-type");
  private static final AsciiString GRPC = AsciiString.cached("application/grpc");
  private static final AsciiString TEXT = AsciiString.cached("text/plain; charset=utf-8");

  private static final Metadata.Key<String> ALLOW =
      Metadata.Key.of("allow", Metadata.ASCII_STRING_MARSHALLER);

  /// How the server encodes answers, and which encodings it reads.
  private static final AsciiString[] ENCODINGS = {
    AsciiString.cached("grpc-encoding"), AsciiString.cached("identity"),
    AsciiString.cached("grpc-accept-encoding"), AsciiString.cached("gzip")
  };

  private static final Http2Headers USUAL_START = start(ENCODINGS);
  private static final Http2Headers SUCCESS = trailers(serialized(Status.OK, new Metadata()));

  /// In the trailers of an error: `no` if the request has certainly had no effect.
  static final Metadata.Key<String> EXECUTED =
      Metadata.Key.of("quorate-executed", Metadata.ASCII_STRING_MARSHALLER);

  private GrpcHeaders() {}

  static boolean isOfGrpc(AsciiString contentType) {
    return GRPC.equals(contentType) || GrpcUtil.isGrpcContentType(contentType.toString());
  }

  static Metadata read(RequestHeaders headers) {
    return InternalMetadata.newMetadata(
        TransportFrameUtil.toRawSerializedHeaders(headers.toArrays()));
  }

  /// The headers before the first answer.
  static Http2Headers start(Metadata headers) {
    if (InternalMetadata.headerCount(headers) == 0) {
      return USUAL_START;
    }
    AsciiString[] own = serialized(headers);
    AsciiString[] all = new AsciiString[own.length + ENCODINGS.length];
    System.arraycopy(own, 0, all, 0, own.length);
    System.arraycopy(ENCODINGS, 0, all, own.length, ENCODINGS.length);
    return start(all);
  }

  /// The headers after the last answer.
  static Http2Headers end(Status status, Metadata trailers) {
    return status.isOk() && InternalMetadata.headerCount(trailers) == 0
        ? SUCCESS
        : trailers(serialized(status, trailers));
  }

  /// The only headers of a call without answers.
  static Http2Headers endOnly(Status status, Metadata trailers) {
    return start(serialized(status, trailers));
  }

  /// The only headers of a call whose requests have an unknown encoding.
  static Http2Headers unknownEncoding(Status status) {
    Metadata accepted = new Metadata();
    accepted.put(GrpcUtil.MESSAGE_ACCEPT_ENCODING_KEY, "gzip".getBytes(US_ASCII));
    return endOnly(status, accepted);
  }

  /// The headers before a text that says why a request is not one of gRPC. Proxies and browsers
  /// understand the status of HTTP.
  static Http2Headers refusal(HttpResponseStatus httpStatus, Status status) {
    Metadata others = new Metadata();
    if (httpStatus.equals(HttpResponseStatus.METHOD_NOT_ALLOWED)) {
      others.put(ALLOW, GrpcUtil.HTTP_METHOD);
    }
    return headers(httpStatus.codeAsText(), TEXT, serialized(status, others));
  }

  private static Http2Headers start(AsciiString... others) {
    return headers(HttpResponseStatus.OK.codeAsText(), GRPC, others);
  }

  private static Http2Headers headers(
      AsciiString httpStatus, AsciiString contentType, AsciiString... others) {
    AsciiString[] all = new AsciiString[others.length + 2];
    all[0] = CONTENT_TYPE;
    all[1] = contentType;
    System.arraycopy(others, 0, all, 2, others.length);
    return ReadOnlyHttp2Headers.serverHeaders(false, httpStatus, all);
  }

  private static Http2Headers trailers(AsciiString... all) {
    return ReadOnlyHttp2Headers.trailers(false, all);
  }

  private static AsciiString[] serialized(Status status, Metadata trailers) {
    trailers.discardAll(InternalStatus.CODE_KEY);
    trailers.discardAll(InternalStatus.MESSAGE_KEY);
    trailers.put(InternalStatus.CODE_KEY, status);
    if (status.getDescription() != null) {
      trailers.put(InternalStatus.MESSAGE_KEY, ErrorText.shortened(status.getDescription()));
    }
    return serialized(trailers);
  }

  private static AsciiString[] serialized(Metadata metadata) {
    byte[][] entries = TransportFrameUtil.toHttp2Headers(metadata);
    AsciiString[] strings = new AsciiString[entries.length];
    for (int i = 0; i < entries.length; i++) {
      strings[i] = new AsciiString(entries[i], false);
    }
    return strings;
  }
}

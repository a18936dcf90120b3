package io.quorate.server.port.http;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.quorate.bytes.Bytes;
import java.util.List;
import java.util.Optional;

/// The response to a [Request].
///
/// @param body the body in several parts
/// @param allow the supported method, if the request used another one
public record Response(
    HttpResponseStatus status, String contentType, List<Bytes> body, Optional<HttpMethod> allow) {
  private static final String TEXT = "text/plain; charset=utf-8";
  static final String JSON = "application/json";

  static Response of(HttpResponseStatus status, String contentType, String body) {
    return new Response(status, contentType, List.of(Bytes.utf8(body)), Optional.empty());
  }

  public static Response text(HttpResponseStatus status, String text) {
    return of(status, TEXT, text);
  }

  static Response json(HttpResponseStatus status, String text) {
    return of(status, JSON, text);
  }

  static Response json(HttpResponseStatus status, List<Bytes> text) {
    return new Response(status, JSON, text, Optional.empty());
  }

  /// A response with the standard phrase of the status as its text.
  static Response of(HttpResponseStatus status) {
    return text(status, status.reasonPhrase() + "\n");
  }

  /// Length of the body in bytes.
  int length() {
    return Math.toIntExact(body.stream().mapToLong(Bytes::length).sum());
  }

  /// A copy with the header `Allow`.
  Response allowing(HttpMethod method) {
    return new Response(status, contentType, body, Optional.of(method));
  }
}

package io.quorate.server.port.http;

import java.time.Duration;

/// Limits for each HTTP/1.1 connection.
///
/// @param requestLineBytesMax length of the line with method and path
/// @param headerBytesMax length of all headers of a request together
/// @param bodyBytesMax length of a request's body; if `Content-Length` is greater, the request is
///   refused before it is read
/// @param stallTimeout how long a client may take to send a complete request, counted from the end
///   of the last response, and to receive each part of a response
public record HttpLimits(
    int requestLineBytesMax, int headerBytesMax, int bodyBytesMax, Duration stallTimeout) {
  private static final int REQUEST_LINE_BYTES_MAX = 8 << 10;

  /// Length of all headers of a request, with HTTP/1.1 and with gRPC. JSON web tokens can be long.
  public static final int HEADER_BYTES_MAX = 128 << 10;

  /// Limits for JSON requests, which are mostly base64: four characters for three bytes.
  public static HttpLimits forMessages(int messageBytesMax, Duration stallTimeout) {
    return new HttpLimits(
        REQUEST_LINE_BYTES_MAX, HEADER_BYTES_MAX, messageBytesMax / 3 * 4, stallTimeout);
  }
}

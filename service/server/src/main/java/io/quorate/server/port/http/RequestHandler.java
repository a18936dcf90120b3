package io.quorate.server.port.http;

/// Handles HTTP requests. Must not block, and must send exactly one response, possibly later and
/// from any thread.
@FunctionalInterface
public interface RequestHandler {
  void handle(Request request, Responder reply);

  /// Whether requests for a path may be handled before they are complete. Their body is a stream of
  /// JSON objects, and [Responder#readOn] returns those that follow.
  default boolean takesStreams(String path) {
    return false;
  }
}

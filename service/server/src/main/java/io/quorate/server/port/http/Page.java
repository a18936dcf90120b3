package io.quorate.server.port.http;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.function.Supplier;

/// A resource at a fixed path.
///
/// @param method the only supported method
/// @param takesStreams see [RequestHandler#takesStreams]
public record Page(String path, HttpMethod method, boolean takesStreams, RequestHandler handler) {
  /// A page for GET requests.
  static Page get(String path, RequestHandler handler) {
    return new Page(path, HttpMethod.GET, false, handler);
  }

  /// A page for GET requests that is always the same JSON.
  public static Page constant(String path, String json) {
    return json(path, () -> json);
  }

  /// A page for GET requests.
  ///
  /// @param json must be quick
  public static Page json(String path, Supplier<String> json) {
    return get(path, (_, reply) -> reply.accept(Response.json(HttpResponseStatus.OK, json.get())));
  }
}

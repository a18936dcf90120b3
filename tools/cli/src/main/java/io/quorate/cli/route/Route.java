package io.quorate.cli.route;

import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/// What the server does for one path below `/api/`.
///
/// @param bodyType the only content type that it accepts; empty for a GET
/// @param bodyMax the longest body that it accepts, in bytes
/// @param calculates whether it keeps a processor busy; only a few such requests run at once
public record Route(
    String path, String bodyType, int bodyMax, boolean calculates, Handler handler) {
  /// Longer texts than any scenario, key or value that people edit.
  private static final int JSON_MAX = 4 << 20;

  /// Answers a request.
  @FunctionalInterface
  public interface Handler {
    /// @throws IllegalArgumentException if the request is invalid; its message says why
    /// @throws RefusedException if the request cannot be carried out
    Answer answer(Request request) throws IOException, InterruptedException;
  }

  public static Route get(String path, Handler handler) {
    return new Route(path, "", 0, false, handler);
  }

  /// For requests with JSON.
  public static Route post(String path, Handler handler) {
    return new Route(path, "application/json", JSON_MAX, false, handler);
  }

  /// For requests with a file.
  public static Route upload(String path, int bodyMax, Handler handler) {
    return new Route(path, "application/octet-stream", bodyMax, false, handler);
  }

  /// The same, for requests that keep a processor busy.
  public Route asCalculation() {
    return new Route(path, bodyType, bodyMax, true, handler);
  }

  public static Map<String, Route> byPath(Collection<Route> routes) {
    return routes.stream().collect(Collectors.toMap(Route::path, Function.identity()));
  }

  public String method() {
    return bodyType.isEmpty() ? "GET" : "POST";
  }
}

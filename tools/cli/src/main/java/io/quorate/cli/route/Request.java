package io.quorate.cli.route;

import io.quorate.bytes.Bytes;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A request that the server has admitted.
///
/// @param parameters of the query, by name
/// @param body empty for a GET
public record Request(Map<String, String> parameters, Bytes body) {
  public Request {
    parameters = Map.copyOf(parameters);
  }

  /// @param query as it stands in the address; null if there is none
  /// @throws IllegalArgumentException if an escape sequence is incomplete
  public static Request of(@Nullable String query, Bytes body) {
    Map<String, String> parameters = new HashMap<>();
    if (query != null && !query.isEmpty()) {
      for (String parameter : query.split("&", -1)) {
        int equals = parameter.indexOf('=');
        String name = equals < 0 ? parameter : parameter.substring(0, equals);
        String value = equals < 0 ? "" : parameter.substring(equals + 1);
        parameters.put(decode(name), decode(value));
      }
    }
    return new Request(parameters, body);
  }

  private static String decode(String text) {
    return URLDecoder.decode(text, StandardCharsets.UTF_8);
  }

  public Optional<String> parameter(String name) {
    return Optional.ofNullable(parameters.get(name));
  }

  /// @throws IllegalArgumentException if the parameter is missing
  public String required(String name) {
    return parameter(name)
        .orElseThrow(
            () -> new IllegalArgumentException("parameter '%s' is missing".formatted(name)));
  }

  /// The body as text.
  public String text() {
    return body.toUtf8();
  }
}

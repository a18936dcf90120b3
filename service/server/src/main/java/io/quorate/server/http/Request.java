package io.quorate.server.http;

import io.netty.handler.codec.http.HttpMethod;
import io.quorate.bytes.Bytes;
import java.util.List;
import java.util.Map;

/// An HTTP request.
///
/// @param path decoded path without the query
/// @param parameters decoded query parameters; the empty text if a parameter has no value
/// @param keyspace name of the selected keyspace, or the empty text
/// @param authorization the header with the client's token, or the empty text
/// @param isNamed whether the client's certificate could name its user
public record Request(
    HttpMethod method,
    String path,
    Map<String, List<String>> parameters,
    String keyspace,
    String authorization,
    boolean isNamed,
    Bytes body) {
  /// This request with a keyspace, unless it names one.
  Request orInKeyspace(String name) {
    return keyspace.isEmpty()
        ? new Request(method, path, parameters, name, authorization, isNamed, body)
        : this;
  }

  /// The first value of a parameter, or the empty text.
  String parameter(String name) {
    List<String> values = parameters.getOrDefault(name, List.of());
    return values.isEmpty() ? "" : values.getFirst();
  }
}

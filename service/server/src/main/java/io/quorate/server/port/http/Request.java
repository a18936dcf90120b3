package io.quorate.server.port.http;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.quorate.bytes.Bytes;
import io.quorate.server.call.auth.Credentials;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// An HTTP request.
///
/// @param path decoded path without the query
/// @param parameters decoded query parameters; the empty text if a parameter has no value
/// @param certificate the name in the client's certificate, if it could name a user
/// @param address the keyspace whose address has received the request
public record Request(
    HttpMethod method,
    String path,
    Map<String, List<String>> parameters,
    HttpHeaders headers,
    Optional<Credentials.CommonName> certificate,
    Optional<String> address,
    Bytes body) {
  /// This request at the address of a keyspace.
  Request atAddressOf(String name) {
    return new Request(method, path, parameters, headers, certificate, Optional.of(name), body);
  }

  /// The first value of a parameter, or the empty text.
  String parameter(String name) {
    List<String> values = parameters.getOrDefault(name, List.of());
    return values.isEmpty() ? "" : values.getFirst();
  }
}

package io.quorate.server.port.http;

import io.grpc.Metadata;
import io.netty.handler.codec.http.HttpHeaders;
import io.quorate.server.call.CallMetadata;
import io.quorate.server.call.KeyspaceSelector;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Converts between HTTP headers and the metadata of a call, as etcd's gateway does: an entry is a
/// header with the prefix `Grpc-Metadata-`.
final class GatewayMetadata {
  private static final String PREFIX = "grpc-metadata-";
  private static final String TRAILER_PREFIX = "grpc-trailer-";

  /// These also count without the prefix.
  private static final Set<String> PLAIN = Set.of(KeyspaceSelector.NAME, "authorization");

  /// What gRPC allows for entries with text.
  private static final Pattern NAME = Pattern.compile("[0-9a-z_.-]+(?<!-bin)");

  private GatewayMetadata() {}

  /// Empty headers are left out.
  static Metadata of(HttpHeaders headers) {
    Metadata metadata = new Metadata();
    for (Map.Entry<String, String> header : headers) {
      String name = header.getKey().toLowerCase(Locale.ROOT);
      String entry = name.startsWith(PREFIX) ? name.substring(PREFIX.length()) : name;
      if ((name.startsWith(PREFIX) || PLAIN.contains(name))
          && NAME.matcher(entry).matches()
          && !header.getValue().isEmpty()) {
        metadata.put(key(entry), header.getValue());
      }
    }
    return metadata;
  }

  /// The trailers of a unary call are known before its response, so they are headers, too.
  static void addTo(HttpHeaders response, CallMetadata call) {
    add(PREFIX, call::addHeaders, response);
    add(TRAILER_PREFIX, call::addTrailers, response);
  }

  private static void add(String prefix, Consumer<Metadata> source, HttpHeaders response) {
    Metadata entries = new Metadata();
    source.accept(entries);
    entries.keys().forEach(name -> response.set(prefix + name, entries.get(key(name))));
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }
}

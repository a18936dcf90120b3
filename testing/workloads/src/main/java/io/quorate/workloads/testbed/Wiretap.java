package io.quorate.workloads.testbed;

import io.grpc.Metadata;
import io.quorate.client.Endpoint;

/// Sees the calls of a Java client. So checks know more than the client tells its program.
public interface Wiretap {
  Metadata.Key<String> KEYSPACE = header("quorate-keyspace");
  Metadata.Key<String> GROUP = header("quorate-keyspace-group");
  Metadata.Key<String> HISTORY = header("quorate-keyspace-history");

  static Metadata.Key<String> header(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  /// The group of the keyspace that has responded.
  static long group(Metadata metadata) {
    String group = metadata.get(GROUP);
    return group == null ? Testbed.DEFAULT_GROUP : Long.parseLong(group);
  }

  /// May change the headers of a call, as a proxy could.
  default void begins(Metadata headers) {}

  /// The client sends a message to a server.
  default void sends(Endpoint server, Object request) {}

  /// @param metadata the headers of a stream, or the trailers of a call that has succeeded
  default void served(String keyspace, Metadata metadata) {}

  /// @param request the last one of the call
  default void answered(Object request, Object response) {}
}

package io.quorate.cli;

import io.quorate.client.Endpoint;
import java.util.List;
import java.util.stream.Stream;

/// The value of `--endpoints`, in the forms that etcdctl accepts.
final class EndpointNames {
  private EndpointNames() {}

  /// The items as they are written. Scripts that join addresses often leave an empty one.
  static List<String> split(String text) {
    List<String> names =
        Stream.of(text.split(",", -1)).map(String::strip).filter(name -> !name.isEmpty()).toList();
    return names.isEmpty() ? List.of(text) : names;
  }

  /// One endpoint for each item. An item without a host is on this machine.
  ///
  /// @throws IllegalArgumentException if an item is invalid, or there is none
  static List<Endpoint> parse(String text) {
    return split(text).stream()
        .map(name -> name.replaceFirst("^(?<scheme>https?://|)(?=:\\d)", "${scheme}127.0.0.1"))
        .map(Endpoint::parse)
        .toList();
  }
}

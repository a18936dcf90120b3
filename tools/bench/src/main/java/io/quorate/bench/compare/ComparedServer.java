package io.quorate.bench.compare;

import io.quorate.cli.Table;

/// A server product, or a configuration of it, in a comparison.
///
/// @param version may be empty

record ComparedServer(String name, String version) {
  @Override
  public String toString() {
    return version.isEmpty() ? name : name + " " + version;
  }

  /// @param subject the heading of the first column
  static Table table(String subject, ComparedServer ours, ComparedServer theirs) {
    return new Table(subject, ours.name(), theirs.name(), "ratio");
  }
}

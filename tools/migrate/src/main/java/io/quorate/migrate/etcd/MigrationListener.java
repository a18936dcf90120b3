package io.quorate.migrate.etcd;

/// Learns how a migration proceeds. Several threads call its methods.
public interface MigrationListener {
  /// About once a second.
  void progress(MigrationProgress progress);

  /// Something that an operator should know.
  void note(String message);
}

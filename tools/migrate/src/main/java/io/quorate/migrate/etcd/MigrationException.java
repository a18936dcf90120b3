package io.quorate.migrate.etcd;

/// A migration cannot begin or continue. The message says in one line why, and what to do.
public final class MigrationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public MigrationException(String message) {
    super(message);
  }
}

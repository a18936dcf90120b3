package io.quorate.migrate.etcd;

/// How far a migration has come.
public sealed interface MigrationProgress {
  /// Whether the target has the same data as the source.
  default boolean isEqual() {
    return false;
  }

  /// The keys of one revision are copied, or compared.
  ///
  /// @param total how many keys the source has
  record Keys(long done, long total) implements MigrationProgress {}

  /// The target follows the changes of the source.
  ///
  /// @param revision the last one of the source that is in the target
  /// @param behind how many later ones the source has
  /// @param verified whether the keys were compared. If so, and `behind` is 0, both are equal
  record Changes(long revision, long behind, boolean verified) implements MigrationProgress {
    @Override
    public boolean isEqual() {
      return behind == 0 && verified;
    }
  }

  /// The nodes of a ZooKeeper are copied, or compared.
  ///
  /// @param known how many nodes were found until now
  record Nodes(long done, long known) implements MigrationProgress {}

  /// The target follows the changes of a ZooKeeper.
  ///
  /// @param zxid the one of the source up to which the changes are copied
  record Followed(long zxid, State state) implements MigrationProgress {
    /// What is known about the target, apart from ephemeral znodes.
    public enum State {
      /// Some znodes cannot be copied.
      INCOMPLETE,
      /// The known changes are copied, but the source has changed since the last comparison began.
      CAUGHT_UP,
      /// All znodes were compared while none changed.
      EQUAL
    }

    @Override
    public boolean isEqual() {
      return state == State.EQUAL;
    }
  }
}

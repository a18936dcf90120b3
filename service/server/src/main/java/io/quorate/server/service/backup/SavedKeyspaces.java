package io.quorate.server.service.backup;

import io.quorate.backup.EtcdBackup;
import io.quorate.backup.Origin;
import io.quorate.server.cluster.KeyspaceEntry;
import java.io.IOException;
import java.util.Optional;

/// Keeps a restore from giving one keyspace the data of another, unless the operator names both.
/// The clients of the first would lose their data, and could read those of another tenant.
///
/// A file of unknown origin cannot be checked, and is accepted.
public final class SavedKeyspaces {
  private SavedKeyspaces() {}

  /// Finds a keyspace in a file, for `quorate keyspace restore`.
  ///
  /// @param source the name that the operator expects in the file
  /// @param target the keyspace that gets the data
  /// @throws IOException if the file holds only other keyspaces
  static EtcdBackup select(EtcdBackup file, String source, String target) throws IOException {
    if (file.furtherKeyspaces().isEmpty()) {
      require(file, source, target, "--from ");
      return file;
    }
    return file.keyspaces().stream()
        .filter(each ->
            each.isOf(source) || (each.origin().isEmpty() && source.equals(KeyspaceEntry.DEFAULT)))
        .findFirst()
        .orElseThrow(() ->
            new IOException(
                "%s has no keyspace '%s'; choose one of 'quorate snapshot status' with --from"
                    .formatted(file.path(), source)));
  }

  /// Checks the file of one keyspace.
  ///
  /// @param source the name that the operator expects in the file
  /// @param target the keyspace that gets the data
  /// @param option what precedes the name of another source on the command line
  /// @throws IOException if the file holds another keyspace
  public static void require(EtcdBackup file, String source, String target, String option)
      throws IOException {
    Optional<String> other =
        file.origin().map(Origin::keyspace).filter(name -> !name.equals(source));
    if (other.isPresent()) {
      String advice =
          other.get().equals(target)
              ? "Leave out --from to restore it"
              : "Choose another file, or use %s%s if the clients of '%3$s' are to get the data of '%2$s'"
                  .formatted(option, other.get(), target);
      throw new IOException(
          "%s holds %s, not '%s'; nothing was changed. %s"
              .formatted(file.path(), file.describe(), source, advice));
    }
  }
}

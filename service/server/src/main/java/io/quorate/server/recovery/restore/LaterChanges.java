package io.quorate.server.recovery.restore;

import io.quorate.kv.state.KvStore;
import io.quorate.server.cluster.AuthState;
import java.io.IOException;
import java.util.zip.CRC32C;

/// Changes that a backup does not have yet, because the server had only logged them.
@FunctionalInterface
public interface LaterChanges {
  /// Executes them.
  ///
  /// @param store the keys of the backup, with their revisions
  /// @param users those of the backup
  /// @param checksum gets everything that was executed
  /// @return the users afterwards
  AuthState addTo(KvStore store, AuthState users, CRC32C checksum) throws IOException;
}

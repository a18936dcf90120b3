package io.quorate.server.service.backup;

import io.quorate.kv.state.KvSnapshot;
import io.quorate.server.cluster.AuthState;

/// What a backup contains: the keys and the users of one moment.
///
/// They belong to two groups, and a server may have applied more of one than of the other. If it
/// read both from its own replicas, a key could be in the backup without the user who has written
/// it.
///
/// @param mayBeBehind whether it is only what this server knows
record BackupContent(KvSnapshot keys, AuthState users, boolean mayBeBehind) {
  /// Where the content comes from. The methods wait for the answer.
  interface Source {
    /// The users as this server knows them.
    AuthState knownUsers();

    /// Reads the users linearizably.
    AuthState users();

    /// Reads the keys linearizably.
    KvSnapshot keys();
  }

  /// Reads the users before and after the keys. If they are equal, they were the users at the
  /// moment at which the cluster had these keys, because users never return to an earlier state.
  /// Otherwise it reads again, which is rare: users change seldom.
  static BackupContent read(Source source) {
    AuthState before = source.knownUsers();
    while (true) {
      KvSnapshot keys = source.keys();
      AuthState after = source.users();
      if (after.equals(before)) {
        return new BackupContent(keys, after, false);
      }
      before = after;
    }
  }

  BackupContent withoutUsers() {
    return new BackupContent(keys, AuthState.INITIAL, mayBeBehind);
  }
}

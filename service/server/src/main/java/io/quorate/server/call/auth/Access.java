package io.quorate.server.call.auth;

import io.quorate.runtime.Consistency;
import io.quorate.server.cluster.user.KeyRange;
import io.quorate.server.cluster.user.Permission;
import java.util.List;
import java.util.OptionalLong;

/// What a request needs while users are enabled. `root` may do everything.
public sealed interface Access {
  enum General implements Access {
    /// Also clients that have not logged in.
    ANYBODY,
    ANY_USER,
    /// A user who is bound to the selected keyspace, or `root`.
    TENANT,
    ROOT
  }

  /// Besides `also`, a permission for some key of the selected keyspace.
  record AnyPermission(Access also) implements Access {}

  /// This user, or `root`.
  record TheUser(String name) implements Access {}

  /// A user with this role, or `root`.
  record UserWithRole(String role) implements Access {}

  /// Permissions for all of these keys.
  ///
  /// @param attached keys that are not in the request
  record Keys(List<KeyRange> read, List<KeyRange> written, List<AttachedKeys> attached)
      implements Access {}

  /// The permission to renew a lease. Renewals go on when the client's token has expired or is old,
  /// since clients of etcd do not replace the token of an open stream.
  record Renewal(AttachedKeys keys) implements Access {}

  /// A permission for all keys that are attached to a lease.
  ///
  /// @param lease empty for all leases of the keyspace
  /// @param needed to read or to write the keys
  /// @param consistency of the read that finds the keys
  record AttachedKeys(
      String keyspace, OptionalLong lease, Permission needed, Consistency consistency) {}
}

package io.quorate.backup;

import io.quorate.api.auth.Role;
import io.quorate.api.auth.User;
import java.util.List;

/// The users and roles of a cluster.
///
/// @param areEnabled whether requests need a user
/// @param revision grows with each change of users and roles
/// @param users with the bcrypt hashes of their passwords
public record EtcdUsers(boolean areEnabled, long revision, List<User> users, List<Role> roles) {
  /// Those of a new cluster.
  public static final EtcdUsers NONE = new EtcdUsers(false, 1, List.of(), List.of());

  public EtcdUsers {
    users = List.copyOf(users);
    roles = List.copyOf(roles);
  }
}

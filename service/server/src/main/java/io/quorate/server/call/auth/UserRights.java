package io.quorate.server.call.auth;

import io.quorate.server.cluster.AuthState;
import io.quorate.server.cluster.user.KeyRange;
import io.quorate.server.cluster.user.KeySet;
import io.quorate.server.cluster.user.KeyspaceBinding;
import io.quorate.server.cluster.user.Permission;
import io.quorate.server.cluster.user.User;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// What one user may do with which keys, according to its binding or its roles.
public final class UserRights {
  static final UserRights NONE = new UserRights(false, Map.of(), Map.of());

  private final boolean isRoot;

  /// By keyspace.
  private final Map<String, KeySet> readable;

  private final Map<String, KeySet> writable;

  private UserRights(boolean isRoot, Map<String, KeySet> readable, Map<String, KeySet> writable) {
    this.isRoot = isRoot;
    this.readable = readable;
    this.writable = writable;
  }

  /// The rights of a user, who may not exist.
  static UserRights of(String name, AuthState state) {
    return state
        .user(name)
        .map(user ->
            new UserRights(
                user.isRoot(),
                keys(user, state, Permission.READ),
                keys(user, state, Permission.WRITE)))
        .orElse(NONE);
  }

  private static Map<String, KeySet> keys(User user, AuthState state, Permission needed) {
    if (user.binding().isPresent()) {
      KeyspaceBinding binding = user.binding().get();
      return binding.isDropped()
          ? Map.of()
          : Map.of(binding.keyspace(), KeySet.of(List.of(KeyRange.all(binding.keyspace()))));
    }
    Map<String, List<KeyRange>> ranges = new HashMap<>();
    for (String name : user.roles()) {
      state
          .role(name)
          .ifPresent(role ->
              role.permissions()
                  .forEach((range, permission) -> {
                    if (permission.allows(needed)) {
                      ranges.computeIfAbsent(range.keyspace(), _ -> new ArrayList<>()).add(range);
                    }
                  }));
    }
    Map<String, KeySet> keys = new HashMap<>();
    ranges.forEach((keyspace, each) -> keys.put(keyspace, KeySet.of(each)));
    return keys;
  }

  /// Whether the user may do everything.
  public boolean isRoot() {
    return isRoot;
  }

  /// Whether the user may read or write any key of this keyspace.
  public boolean hasPermissionIn(String keyspace) {
    return isRoot || readable.containsKey(keyspace) || writable.containsKey(keyspace);
  }

  public boolean mayRead(KeyRange range) {
    return isRoot || readable.getOrDefault(range.keyspace(), KeySet.EMPTY).contains(range);
  }

  public boolean mayWrite(KeyRange range) {
    return isRoot || writable.getOrDefault(range.keyspace(), KeySet.EMPTY).contains(range);
  }
}

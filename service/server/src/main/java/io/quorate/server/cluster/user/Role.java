package io.quorate.server.cluster.user;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// The permissions of a role.
public record Role(SortedMap<KeyRange, Permission> permissions) {
  /// The name of the role that has all permissions.
  public static final String ROOT = "root";

  public static final Role EMPTY = new Role(new TreeMap<>());

  public Role {
    permissions = Collections.unmodifiableSortedMap(new TreeMap<>(permissions));
  }

  public Role with(KeyRange range, Permission permission) {
    SortedMap<KeyRange, Permission> more = new TreeMap<>(permissions);
    more.put(range, permission);
    return new Role(more);
  }

  public Role without(KeyRange range) {
    SortedMap<KeyRange, Permission> fewer = new TreeMap<>(permissions);
    fewer.remove(range);
    return new Role(fewer);
  }
}

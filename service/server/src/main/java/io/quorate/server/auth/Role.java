package io.quorate.server.auth;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// The permissions of a role.
public record Role(SortedMap<KeyRange, Permission> permissions) {
  static final Role EMPTY = new Role(new TreeMap<>());

  public Role {
    permissions = Collections.unmodifiableSortedMap(new TreeMap<>(permissions));
  }

  Role with(KeyRange range, Permission permission) {
    SortedMap<KeyRange, Permission> more = new TreeMap<>(permissions);
    more.put(range, permission);
    return new Role(more);
  }

  Role without(KeyRange range) {
    SortedMap<KeyRange, Permission> fewer = new TreeMap<>(permissions);
    fewer.remove(range);
    return new Role(fewer);
  }
}

package io.quorate.migrate.etcd;

import io.quorate.api.auth.Permission;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthRoleAddRequest;
import io.quorate.api.etcd.AuthRoleDeleteRequest;
import io.quorate.api.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.api.etcd.AuthRoleRevokePermissionRequest;
import io.quorate.api.etcd.AuthUserAddRequest;
import io.quorate.api.etcd.AuthUserDeleteRequest;
import io.quorate.api.etcd.AuthUserGrantRoleRequest;
import io.quorate.api.etcd.AuthUserRevokeRoleRequest;
import io.quorate.client.Credentials;
import io.quorate.client.UserBinding;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Copies users and roles. Servers do not return passwords, so a new user gets a random one, until
/// an operator sets another. Only the user of the migration itself keeps its password.
final class UserCopy {
  /// Has all permissions, which are not stored.
  private static final String ROOT = "root";

  private final Cluster source;
  private final Cluster target;
  private Accounts copied = Accounts.NONE;

  UserCopy(Cluster source, Cluster target) {
    this.source = source;
    this.target = target;
  }

  /// Makes the users and roles of the source the same at the target. Others that the target has
  /// stay, unless this object has copied them.
  ///
  /// @return the users who need a new password
  List<String> copy() throws InterruptedException {
    Accounts wanted = Accounts.of(source);
    for (UserBinding bound : source.bindings()) {
      wanted.users().remove(bound.user()); // it moves with its keyspace
    }
    if (wanted.equals(copied)) {
      return List.of();
    }
    Accounts present = Accounts.of(target);
    for (Map.Entry<String, Set<Permission>> role : wanted.roles().entrySet()) {
      copyRole(
          role.getKey(), role.getValue(), Optional.ofNullable(present.roles().get(role.getKey())));
    }
    List<String> added = new ArrayList<>();
    for (Map.Entry<String, Set<String>> user : wanted.users().entrySet()) {
      String name = user.getKey();
      if (!present.users().containsKey(name) && !add(name)) {
        added.add(name);
      }
      copyGrants(name, user.getValue(), present.users().getOrDefault(name, Set.of()));
    }
    for (String name : missing(copied.users().keySet(), wanted.users().keySet())) {
      target.change(
          AuthGrpc.getUserDeleteMethod(), AuthUserDeleteRequest.newBuilder().setName(name).build());
    }
    for (String name : missing(copied.roles().keySet(), wanted.roles().keySet())) {
      target.change(
          AuthGrpc.getRoleDeleteMethod(), AuthRoleDeleteRequest.newBuilder().setRole(name).build());
    }
    copied = wanted;
    return Collections.unmodifiableList(added);
  }

  private static <T> List<T> missing(Set<T> from, Set<T> in) {
    return from.stream().filter(each -> !in.contains(each)).toList();
  }

  private void copyRole(String role, Set<Permission> wanted, Optional<Set<Permission>> present)
      throws InterruptedException {
    if (present.isEmpty()) {
      target.change(
          AuthGrpc.getRoleAddMethod(), AuthRoleAddRequest.newBuilder().setName(role).build());
    }
    if (role.equals(ROOT)) {
      return;
    }
    for (Permission extra : missing(present.orElse(Set.of()), wanted)) {
      target.change(
          AuthGrpc.getRoleRevokePermissionMethod(),
          AuthRoleRevokePermissionRequest.newBuilder()
              .setRole(role)
              .setKey(extra.getKey())
              .setRangeEnd(extra.getRangeEnd())
              .build());
    }
    for (Permission permission : missing(wanted, present.orElse(Set.of()))) {
      target.change(
          AuthGrpc.getRoleGrantPermissionMethod(),
          AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(permission).build());
    }
  }

  /// @return whether the password is known
  private boolean add(String user) throws InterruptedException {
    Optional<Credentials> own =
        source.client().endpoint().credentials().filter(each -> each.user().equals(user));
    target.change(
        AuthGrpc.getUserAddMethod(),
        AuthUserAddRequest.newBuilder()
            .setName(user)
            .setPassword(own.map(Credentials::password).orElseGet(UserCopy::randomPassword))
            .build());
    return own.isPresent();
  }

  private static String randomPassword() {
    byte[] bytes = new byte[24];
    new SecureRandom().nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  private void copyGrants(String user, Set<String> wanted, Set<String> present)
      throws InterruptedException {
    for (String role : missing(present, wanted)) {
      target.change(
          AuthGrpc.getUserRevokeRoleMethod(),
          AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(role).build());
    }
    for (String role : missing(wanted, present)) {
      target.change(
          AuthGrpc.getUserGrantRoleMethod(),
          AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build());
    }
  }
}

package io.quorate.kv.tree;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// ZooKeeper's rules for lists of permissions.
final class Permissions {
  private static final String WORLD = "world";
  private static final String ANYONE = "anyone";
  private static final String AUTH = "auth";
  private static final String DIGEST = "digest";
  private static final String IP = "ip";
  private static final String X509 = "x509";
  private static final String SASL = "sasl";
  private static final String SUPER = "super";

  private Permissions() {}

  /// Whether a client may do something.
  ///
  /// @param permissions one of them is enough
  static boolean allow(List<Acl> acl, int permissions, List<Identity> identities) {
    return acl.isEmpty()
        || identities.stream().anyMatch(identity -> identity.scheme().equals(SUPER))
        || acl.stream()
            .anyMatch(each -> (each.permissions() & permissions) != 0 && stands(each, identities));
  }

  private static boolean stands(Acl acl, List<Identity> identities) {
    return isEverybody(acl)
        || identities.stream()
            .anyMatch(identity ->
                identity.scheme().equals(acl.scheme())
                    && (acl.scheme().equals(IP)
                        ? IpPrefix.parse(acl.id())
                            .flatMap(prefix -> IpPrefix.parse(identity.id()).map(prefix::contains))
                            .orElse(false)
                        : identity.id().equals(acl.id())));
  }

  private static boolean isEverybody(Acl acl) {
    return acl.scheme().equals(WORLD) && acl.id().equals(ANYONE);
  }

  /// Returns the permissions that a client gives a node, with its own identities instead of `auth`.
  /// Empty if they are invalid.
  static Optional<List<Acl>> resolve(List<Acl> given, List<Identity> identities) {
    if (given.size() == 1 && isEverybody(given.getFirst())) {
      return Optional.of(given); // the usual case
    }
    List<Acl> resolved =
        given.stream()
            .distinct()
            .flatMap(each ->
                each.scheme().equals(AUTH) ? ownIdentities(each, identities) : Stream.of(each))
            .toList();
    boolean isAuthEmpty =
        given.stream().anyMatch(each -> each.scheme().equals(AUTH))
            && identities.stream().noneMatch(Permissions::provesSomething);
    return resolved.isEmpty() || isAuthEmpty || !resolved.stream().allMatch(Permissions::isValid)
        ? Optional.empty()
        : Optional.of(resolved);
  }

  private static Stream<Acl> ownIdentities(Acl acl, List<Identity> identities) {
    return identities.stream()
        .filter(Permissions::provesSomething)
        .map(identity -> new Acl(acl.permissions(), identity.scheme(), identity.id()));
  }

  private static boolean provesSomething(Identity identity) {
    return switch (identity.scheme()) {
      case DIGEST, X509, SASL -> true;
      default -> false;
    };
  }

  private static boolean isValid(Acl acl) {
    String id = acl.id();
    return switch (acl.scheme()) {
      case WORLD -> id.equals(ANYONE);
      case DIGEST -> id.split(":").length == 2;
      case IP -> IpPrefix.parse(id).isPresent();
      case X509 -> id.indexOf('=') > 0;
      case SASL ->
          id.indexOf('@') == id.lastIndexOf('@') && id.chars().filter(c -> c == '/').count() <= 1;
      default -> false;
    };
  }

  /// Returns the permissions for a client that may not change them: without the hashes of
  /// passwords.
  static List<Acl> withoutHashes(List<Acl> acl) {
    return acl.stream()
        .map(each ->
            each.scheme().equals(DIGEST)
                ? new Acl(each.permissions(), DIGEST, each.id().replaceFirst(":.*", ":x"))
                : each)
        .toList();
  }
}

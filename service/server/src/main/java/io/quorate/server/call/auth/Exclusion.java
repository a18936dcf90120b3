package io.quorate.server.call.auth;

import io.grpc.Status;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.cluster.AuthState;
import io.quorate.server.cluster.Catalogue;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.cluster.user.KeyspaceBinding;
import io.quorate.server.cluster.user.Revocation;
import io.quorate.server.cluster.user.TenantClaim;
import io.quorate.server.cluster.user.User;
import java.time.Instant;
import java.util.Optional;

/// Why a login may do nothing at all in a cluster that has or had tenants. etcd lets every trusted
/// certificate list members, grant leases and more, so a deleted user would gain rights there.
final class Exclusion {
  private static final Status FORMER_TENANT =
      denied(
          "this certificate belongs to a tenant that was removed, or to a user that has left it; 'quorate tenant add' issues one for the present tenant");
  private static final Status REVOKED =
      denied("this certificate was revoked; 'quorate tenant add' issues a new one");

  private static final Status REVOCATION_LOST =
      denied(
          "this certificate follows a revocation that a restore has undone, so the revoked credentials work again; run 'quorate tenant revoke --issue'");

  private Exclusion() {}

  /// Revoked tokens name no user, so they need no rule here.
  static Optional<Status> of(
      String name, Credentials credentials, AuthState users, Catalogue catalogue) {
    Optional<User> user = users.user(name);
    Optional<KeyspaceBinding> binding = user.flatMap(User::binding);
    if (credentials instanceof Credentials.CommonName(_, long notBefore, var claim)) {
      Revocation revocation = users.revocation(name);
      if (claim.isEmpty()) {
        if (user.isPresent() && revocation.excludes(notBefore)) {
          return Optional.of(beganBefore(revocation, notBefore));
        }
      } else if (binding.isEmpty() || isOfOtherTenant(claim.get(), binding.get(), catalogue)) {
        return Optional.of(FORMER_TENANT);
      } else if (claim.get().revocation() != revocation.timeMillis()) {
        return Optional.of(
            claim.get().revocation() < revocation.timeMillis() ? REVOKED : REVOCATION_LOST);
      }
    }
    boolean hasRights =
        binding.isPresent() || user.filter(found -> !found.roles().isEmpty()).isPresent();
    return hasRights ? Optional.empty() : Optional.of(Errors.PERMISSION_DENIED);
  }

  /// A dropped binding allows nothing, and has an error of its own.
  private static boolean isOfOtherTenant(
      TenantClaim claim, KeyspaceBinding binding, Catalogue catalogue) {
    KeyspaceEntry keyspace = catalogue.named(binding.keyspace());
    return !binding.isDropped()
        && (keyspace == null
            || keyspace
                .settings()
                .tenant()
                .filter(tenant -> tenant.getId() == claim.tenant())
                .isEmpty());
  }

  private static Status beganBefore(Revocation revocation, long notBefore) {
    return denied(
        "the credentials of this user were revoked at %s, and this certificate begins before that, at %s; use one with a later notBefore"
            .formatted(
                Instant.ofEpochMilli(revocation.timeMillis()), Instant.ofEpochMilli(notBefore)));
  }

  private static Status denied(String reason) {
    return Status.PERMISSION_DENIED.withDescription("quorate: " + reason);
  }
}

package io.quorate.server.audit;

import io.quorate.api.etcd.AlarmRequest;
import io.quorate.api.etcd.AuthRoleAddRequest;
import io.quorate.api.etcd.AuthRoleDeleteRequest;
import io.quorate.api.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.api.etcd.AuthRoleRevokePermissionRequest;
import io.quorate.api.etcd.AuthUserAddRequest;
import io.quorate.api.etcd.AuthUserChangePasswordRequest;
import io.quorate.api.etcd.AuthUserDeleteRequest;
import io.quorate.api.etcd.AuthUserGrantRoleRequest;
import io.quorate.api.etcd.AuthUserRevokeRoleRequest;
import io.quorate.api.etcd.DowngradeRequest;
import io.quorate.api.etcd.MemberAddRequest;
import io.quorate.api.etcd.MemberAddResponse;
import io.quorate.api.etcd.MemberPromoteRequest;
import io.quorate.api.etcd.MemberRemoveRequest;
import io.quorate.api.etcd.MemberUpdateRequest;
import io.quorate.api.etcd.MoveLeaderRequest;
import io.quorate.api.keyspace.BeginRestoreRequest;
import io.quorate.api.keyspace.BindUserRequest;
import io.quorate.api.keyspace.ConfigurePlacementRequest;
import io.quorate.api.keyspace.ContinueRestoreRequest;
import io.quorate.api.keyspace.CreateKeyspaceRequest;
import io.quorate.api.keyspace.DropKeyspaceRequest;
import io.quorate.api.keyspace.ForceRemovalRequest;
import io.quorate.api.keyspace.PlacementPolicy;
import io.quorate.api.keyspace.Retention;
import io.quorate.api.keyspace.UpdateKeyspaceRequest;
import io.quorate.api.transaction.ResolveRequest;
import io.quorate.api.transaction.TransactionId;
import org.jspecify.annotations.Nullable;

/// Describes what an administrative request changes. Each field is copied by name, so that no
/// password or hash can reach the log.
final class AdministrationFields {
  private AdministrationFields() {}

  /// @param keyspace the one that the call has selected
  /// @param response null if there is none
  static AuditLine of(Object request, String keyspace, @Nullable Object response) {
    return switch (request) {
      case AuthUserAddRequest add -> user(add.getName());
      case AuthUserDeleteRequest delete -> user(delete.getName());
      case AuthUserChangePasswordRequest change -> user(change.getName());
      case AuthUserGrantRoleRequest grant -> user(grant.getUser()).withAll(role(grant.getRole()));
      case AuthUserRevokeRoleRequest revoke ->
          user(revoke.getName()).withAll(role(revoke.getRole()));
      case BindUserRequest bind -> user(bind.getUser()).withAll(keyspace(bind.getKeyspace()));
      case AuthRoleAddRequest add -> role(add.getName());
      case AuthRoleDeleteRequest delete -> role(delete.getRole());
      case AuthRoleGrantPermissionRequest grant ->
          role(grant.getName())
              .withAll(keyspace(keyspace))
              .withRange(grant.getPerm().getKey(), grant.getPerm().getRangeEnd())
              .with("permission", grant.getPerm().getPermType());
      case AuthRoleRevokePermissionRequest revoke ->
          role(revoke.getRole())
              .withAll(keyspace(keyspace))
              .withRange(revoke.getKey(), revoke.getRangeEnd());
      case MemberAddRequest add ->
          member(response instanceof MemberAddResponse added ? added.getMember().getID() : 0)
              .withText("peer_urls", String.join(",", add.getPeerURLsList()))
              .with("learner", add.getIsLearner());
      case MemberUpdateRequest update ->
          member(update.getID()).withText("peer_urls", String.join(",", update.getPeerURLsList()));
      case MemberRemoveRequest remove -> member(remove.getID());
      case MemberPromoteRequest promote -> member(promote.getID());
      case MoveLeaderRequest move -> keyspace(keyspace).withAll(member(move.getTargetID()));
      case AlarmRequest alarm ->
          keyspace(keyspace)
              .with("action", alarm.getAction())
              .with("alarm", alarm.getAlarm())
              .withAll(member(alarm.getMemberID()));
      case DowngradeRequest downgrade ->
          new AuditLine()
              .with("action", downgrade.getAction())
              .withText("version", downgrade.getVersion());
      case CreateKeyspaceRequest create -> settings(create);
      case UpdateKeyspaceRequest update -> settings(update);
      case DropKeyspaceRequest drop -> keyspace(drop.getName()).with("force", drop.getForce());
      case BeginRestoreRequest begin ->
          keyspace(begin.getName()).with("replace", begin.getReplace());
      case ContinueRestoreRequest last -> keyspace(last.getName());
      case ConfigurePlacementRequest placement -> settings(placement.getPolicy());
      case ForceRemovalRequest force ->
          force.hasMember() ? member(force.getMember()) : keyspace(force.getKeyspace());
      case ResolveRequest resolve ->
          transaction(resolve.getId()).with("outcome", resolve.getOutcome());
      default -> new AuditLine();
    };
  }

  private static AuditLine user(String name) {
    return new AuditLine().withText("target_user", name);
  }

  private static AuditLine role(String name) {
    return new AuditLine().withText("role", name);
  }

  private static AuditLine keyspace(String name) {
    return new AuditLine().withText("keyspace", name);
  }

  private static AuditLine member(long id) {
    return new AuditLine().withId("member", id);
  }

  private static AuditLine transaction(TransactionId id) {
    return new AuditLine()
        .with("transaction", "%x/%d/%d".formatted(id.getOwner(), id.getEpoch(), id.getSequence()));
  }

  private static AuditLine settings(CreateKeyspaceRequest create) {
    return keyspace(create.getName())
        .withIf(create.getQuotaBytes() != 0, "quota_bytes", create.getQuotaBytes())
        .withIf(create.hasReplicas(), "replicas", create.getReplicas())
        .withIf(create.hasRetention(), "retention", text(create.getRetention()))
        .withIf(
            create.getRequestsPerSecond() != 0,
            "requests_per_second",
            create.getRequestsPerSecond())
        .withIf(create.getBytesPerSecond() != 0, "bytes_per_second", create.getBytesPerSecond());
  }

  private static AuditLine settings(UpdateKeyspaceRequest update) {
    return keyspace(update.getName())
        .withIf(update.hasQuotaBytes(), "quota_bytes", update.getQuotaBytes())
        .withIf(update.hasReplicas(), "replicas", update.getReplicas())
        .withIf(update.hasRetention(), "retention", text(update.getRetention()))
        .withIf(update.hasRequestsPerSecond(), "requests_per_second", update.getRequestsPerSecond())
        .withIf(update.hasBytesPerSecond(), "bytes_per_second", update.getBytesPerSecond());
  }

  private static AuditLine settings(PlacementPolicy policy) {
    return new AuditLine()
        .withIf(policy.hasDefaultReplicas(), "default_replicas", policy.getDefaultReplicas())
        .withIf(policy.hasPaused(), "paused", policy.getPaused())
        .withIf(policy.hasReplaceAfterMillis(), "replace_after_ms", policy.getReplaceAfterMillis())
        .withIf(policy.hasConcurrentMoves(), "concurrent_moves", policy.getConcurrentMoves());
  }

  private static String text(Retention retention) {
    return switch (retention.getRuleCase()) {
      case PERIOD_MILLIS -> retention.getPeriodMillis() + "ms";
      case REVISIONS -> String.valueOf(retention.getRevisions());
      case RULE_NOT_SET -> "default";
    };
  }
}

package io.quorate.server.audit;

import io.quorate.api.keyspace.CreateKeyspaceRequest;
import io.quorate.api.keyspace.PlacementPolicy;
import io.quorate.api.keyspace.Retention;
import io.quorate.api.keyspace.UpdateKeyspaceRequest;
import io.quorate.api.transaction.TransactionId;

/// The fields that describe administrative changes.
public final class AdministrationFields {
  private AdministrationFields() {}

  public static AuditLine user(String name) {
    return new AuditLine().withText("target_user", name);
  }

  public static AuditLine role(String name) {
    return new AuditLine().withText("role", name);
  }

  public static AuditLine keyspace(String name) {
    return new AuditLine().withText("keyspace", name);
  }

  public static AuditLine archive(String location) {
    return new AuditLine().withText("archive", location);
  }

  public static AuditLine member(long id) {
    return new AuditLine().withId("member", id);
  }

  public static AuditLine transaction(TransactionId id) {
    return new AuditLine()
        .with("transaction", "%x/%d/%d".formatted(id.getOwner(), id.getEpoch(), id.getSequence()));
  }

  public static AuditLine settings(CreateKeyspaceRequest create) {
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

  public static AuditLine settings(UpdateKeyspaceRequest update) {
    return keyspace(update.getName())
        .withIf(update.hasQuotaBytes(), "quota_bytes", update.getQuotaBytes())
        .withIf(update.hasReplicas(), "replicas", update.getReplicas())
        .withIf(update.hasRetention(), "retention", text(update.getRetention()))
        .withIf(update.hasRequestsPerSecond(), "requests_per_second", update.getRequestsPerSecond())
        .withIf(update.hasBytesPerSecond(), "bytes_per_second", update.getBytesPerSecond());
  }

  public static AuditLine settings(PlacementPolicy policy) {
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

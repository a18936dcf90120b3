package io.quorate.server.audit;

import io.grpc.MethodDescriptor;
import io.quorate.api.etcd.AlarmRequest;
import io.quorate.api.etcd.DowngradeRequest;
import io.quorate.api.etcd.TxnRequest;
import io.quorate.api.keyspace.ConfigurePlacementRequest;
import io.quorate.api.keyspace.ContinueRestoreRequest;
import io.quorate.server.admission.RequestKind;
import io.quorate.server.flags.AuditOptions.Topic;
import java.util.Optional;
import java.util.Set;

/// The methods of the API that the audit log records.
public final class AuditedMethods {
  private static final Set<String> ADMINISTRATION =
      names(
          """
          Auth.Authenticate Auth.AuthEnable Auth.AuthDisable
          Auth.UserAdd Auth.UserDelete Auth.UserChangePassword Auth.UserGrantRole Auth.UserRevokeRole
          Auth.RoleAdd Auth.RoleDelete Auth.RoleGrantPermission Auth.RoleRevokePermission
          Cluster.MemberAdd Cluster.MemberRemove Cluster.MemberUpdate Cluster.MemberPromote
          Maintenance.Alarm Maintenance.MoveLeader Maintenance.Downgrade
          Keyspaces.Create Keyspaces.Update Keyspaces.Drop Keyspaces.ConfigurePlacement
          Keyspaces.BindUser Keyspaces.BeginRestore Keyspaces.ContinueRestore Keyspaces.ForceRemoval
          Transactions.Resolve
          """);

  private static final Set<String> WRITES =
      names(
          """
          KV.Put KV.DeleteRange KV.Txn KV.Compact Lease.LeaseGrant Lease.LeaseRevoke
          Lock.Lock Lock.Unlock Election.Campaign Election.Proclaim Election.Resign
          Session.Execute Transactions.Commit
          """);

  private AuditedMethods() {}

  private static Set<String> names(String text) {
    return Set.of(text.strip().split("\\s+"));
  }

  /// The name of a method in the log, such as `Auth.UserAdd`.
  public static String operation(MethodDescriptor<?, ?> method) {
    String full = method.getFullMethodName();
    return full.substring(full.lastIndexOf('.') + 1).replace('/', '.');
  }

  /// Empty if the operation is never recorded.
  public static Optional<Topic> topic(String operation) {
    if (ADMINISTRATION.contains(operation)) {
      return Optional.of(Topic.ADMINISTRATION);
    }
    return WRITES.contains(operation) ? Optional.of(Topic.KEYS) : Optional.empty();
  }

  /// Whether a request of a recorded method only reads, or is a middle part of an upload.
  static boolean isExempt(Object request) {
    return switch (request) {
      case AlarmRequest alarm -> alarm.getAction() == AlarmRequest.AlarmAction.GET;
      case DowngradeRequest downgrade ->
          downgrade.getAction() == DowngradeRequest.DowngradeAction.VALIDATE;
      case ConfigurePlacementRequest placement -> placement.getPolicy().getSerializedSize() == 0;
      case ContinueRestoreRequest part -> !part.getLast();
      case TxnRequest txn -> RequestKind.isReadOnly(txn);
      default -> false;
    };
  }
}

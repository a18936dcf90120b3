package io.quorate.server.tenant;

import io.grpc.MethodDescriptor;
import io.quorate.server.metadata.CallScope;
import java.util.Optional;
import java.util.stream.Stream;

/// What a method concerns, and so which confined calls may use it. A method that is missing here is
/// refused for all of them.
public enum MethodReach {
  /// Shows and changes nothing of other keyspaces.
  KEYSPACE(
      """
      KV: Range RangeStream Put DeleteRange Txn Compact
      Watch: Watch
      Lease: LeaseGrant LeaseRevoke LeaseKeepAlive LeaseTimeToLive LeaseLeases
      Lock: Lock Unlock
      Election: Campaign Proclaim Leader Observe Resign
      Maintenance: Alarm Status Defragment Hash HashKV Snapshot
      Cluster: MemberList
      Auth: AuthStatus Authenticate UserGet
      Health: Check Watch
      Activity: Recent
      Usage: Measure
      Session: Open Execute Close
      Transactions: Commit ReadAgain
      Keyspaces: List Placement
      Replica: Describe
      """),

  /// Administration that works at the address of a keyspace, as etcdctl needs it, but not for a
  /// bound user.
  OPERATOR(
      """
      Auth: AuthEnable AuthDisable UserAdd UserList UserDelete UserChangePassword
      Auth: UserGrantRole UserRevokeRole RoleAdd RoleGet RoleList RoleDelete
      Auth: RoleGrantPermission RoleRevokePermission
      Maintenance: MoveLeader
      """),

  /// Refused for all confined calls.
  CLUSTER(
      """
      Cluster: MemberAdd MemberRemove MemberUpdate MemberPromote
      Maintenance: Downgrade
      Keyspaces: Create Update Drop ConfigurePlacement BindUser ListBindings
      Keyspaces: BeginRestore ContinueRestore ForceRemoval
      Transactions: List Resolve
      Observations: Watch
      """);

  /// Lines with a service and some of its methods.
  private final String methods;

  MethodReach(String methods) {
    this.methods = methods;
  }

  public static Optional<MethodReach> of(MethodDescriptor<?, ?> method) {
    String full = method.getFullMethodName();
    String service = full.substring(full.lastIndexOf('.') + 1, full.indexOf('/'));
    String name = full.substring(full.indexOf('/') + 1);
    return Stream.of(values()).filter(reach -> reach.has(service, name)).findFirst();
  }

  private boolean has(String service, String name) {
    return methods
        .lines()
        .anyMatch(
            line -> line.startsWith(service + ":") && (line + " ").contains(" " + name + " "));
  }

  boolean allows(CallScope confined) {
    return this == KEYSPACE || (this == OPERATOR && confined.binding().isEmpty());
  }
}

package io.quorate.cli.tenant;

import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthStatusRequest;
import io.quorate.api.etcd.AuthUserListRequest;
import io.quorate.api.keyspace.KeyspaceInfo;
import io.quorate.client.EtcdClient;
import io.quorate.client.ReadLevel;
import io.quorate.client.UserBinding;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// The keyspaces and users that a cluster has, read once for all tenants.
///
/// @param bindings by user
/// @param voters the number of voting members
record Inventory(
    boolean authEnabled,
    Map<String, KeyspaceInfo> keyspaces,
    Set<String> users,
    Map<String, UserBinding> bindings,
    long voters) {
  static Inventory read(EtcdClient client) {
    return new Inventory(
        client
            .read(
                AuthGrpc.getAuthStatusMethod(),
                AuthStatusRequest.getDefaultInstance(),
                ReadLevel.LINEARIZABLE)
            .getEnabled(),
        client.keyspaceAdmin().listInfos().stream()
            .collect(Collectors.toMap(KeyspaceInfo::getName, each -> each)),
        Set.copyOf(
            client
                .read(
                    AuthGrpc.getUserListMethod(),
                    AuthUserListRequest.getDefaultInstance(),
                    ReadLevel.LINEARIZABLE)
                .getUsersList()),
        client.keyspaceAdmin().bindings().stream()
            .collect(Collectors.toMap(UserBinding::user, each -> each)),
        client.members().stream().filter(member -> !member.learner()).count());
  }

  /// The bound users that none of the tenants has.
  List<ApplyReport.Unlisted> unlisted(List<Tenant> tenants) {
    Set<String> listed = tenants.stream().map(Tenant::user).collect(Collectors.toSet());
    return bindings.values().stream()
        .filter(binding -> !binding.dropped() && !listed.contains(binding.user()))
        .sorted(Comparator.comparing(UserBinding::user))
        .map(binding -> new ApplyReport.Unlisted(binding.keyspace(), binding.user()))
        .toList();
  }
}

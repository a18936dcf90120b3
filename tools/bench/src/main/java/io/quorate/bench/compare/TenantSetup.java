package io.quorate.bench.compare;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.quorate.api.auth.Permission;
import io.quorate.api.etcd.AuthEnableRequest;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthRoleAddRequest;
import io.quorate.api.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.api.etcd.AuthUserAddRequest;
import io.quorate.api.etcd.AuthUserGrantRoleRequest;
import io.quorate.bench.load.Concurrently;
import io.quorate.bench.load.Tenant;
import io.quorate.client.ClusterPlacement;
import io.quorate.client.Credentials;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.Failure;
import io.quorate.client.KeyspaceOptions;
import io.quorate.client.PlacementOptions;
import io.quorate.testkit.LocalCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Prepares a new cluster for tenants: Quorate with keyspaces and bound users, etcd with a role for
/// each prefix.
public final class TenantSetup implements AutoCloseable {
  static final int KEYSPACES_MAX = 10_000;

  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  public static final Credentials ROOT = new Credentials("root", "password of root");

  /// A long run would exceed the default quota.
  private static final KeyspaceOptions NO_QUOTA = KeyspaceOptions.NONE.withQuotaBytes(-1);

  private final EtcdClient client;
  private final boolean isQuorate;

  public TenantSetup(LocalCluster cluster, boolean isQuorate) {
    this.client = EtcdClient.of(cluster.leader().endpoint(), TIMEOUT);
    this.isQuorate = isQuorate;
  }

  /// Keyspaces that are created from now on have so many replicas, in different zones.
  public void limitReplicas(int replicas) {
    if (isQuorate) {
      LocalCluster.await(
          "the zones of all members",
          () -> Optional.of(client.keyspaceAdmin().placement()).filter(TenantSetup::knowsZones));
      send(() ->
          client
              .keyspaceAdmin()
              .configurePlacement(PlacementOptions.NONE.withDefaultReplicas(replicas)));
    }
  }

  private static boolean knowsZones(ClusterPlacement placement) {
    return !placement.members().isEmpty()
        && placement.members().stream().allMatch(each -> each.up() && !each.zone().isEmpty());
  }

  public void createKeyspaces(List<Tenant> tenants) {
    if (isQuorate) {
      Concurrently.forEach(
          tenants, tenant -> send(() -> client.keyspaceAdmin().create(tenant.name(), NO_QUOTA)));
    }
  }

  /// Gives each tenant a user that can reach only its keys, and enables authentication.
  public void requireLogins(List<Tenant> tenants) {
    Concurrently.forEach(tenants, this::addConfinedUser);
    addUser(ROOT);
    grantOwnRole(ROOT.user());
    send(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
  }

  private void addConfinedUser(Tenant tenant) {
    addUser(tenant.credentials());
    if (isQuorate) {
      send(() -> client.keyspaceAdmin().bindUser(tenant.name(), tenant.name()));
      return;
    }
    grantOwnRole(tenant.name());
    Permission ownKeys =
        Permission.newBuilder()
            .setPermType(Permission.Type.READWRITE)
            .setKey(ByteString.copyFromUtf8(tenant.prefix() + '/'))
            .setRangeEnd(ByteString.copyFromUtf8(tenant.prefix() + (char) ('/' + 1)))
            .build();
    send(
        AuthGrpc.getRoleGrantPermissionMethod(),
        AuthRoleGrantPermissionRequest.newBuilder()
            .setName(tenant.name())
            .setPerm(ownKeys)
            .build());
  }

  private void addUser(Credentials user) {
    send(
        AuthGrpc.getUserAddMethod(),
        AuthUserAddRequest.newBuilder().setName(user.user()).setPassword(user.password()).build());
  }

  private void grantOwnRole(String user) {
    send(AuthGrpc.getRoleAddMethod(), AuthRoleAddRequest.newBuilder().setName(user).build());
    send(
        AuthGrpc.getUserGrantRoleMethod(),
        AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(user).build());
  }

  private <Q> void send(MethodDescriptor<Q, ?> method, Q request) {
    send(() -> client.call(method, request));
  }

  /// Repeats a change after temporary failures, which a new cluster on a busy machine has.
  static void send(Runnable change) {
    LocalCluster.await(
        "the setup of the tenants",
        () -> {
          try {
            change.run();
          } catch (EtcdException e) {
            if (e.isTemporary()) {
              return Optional.empty();
            } else if (e.reason() != Failure.Reason.ALREADY_EXISTS) {
              throw e;
            }
          }
          return Optional.of(change);
        });
  }

  @Override
  public void close() {
    client.close();
  }
}

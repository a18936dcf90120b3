package io.quorate.cli.tenant;

import io.quorate.api.auth.UserAddOptions;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthUserAddRequest;
import io.quorate.api.etcd.AuthUserGetRequest;
import io.quorate.api.keyspace.KeyspaceInfo;
import io.quorate.cli.keyspace.Setting;
import io.quorate.cli.keyspace.SettingText;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.Failure;
import io.quorate.client.KeyspaceEngine;
import io.quorate.client.KeyspaceOptions;
import io.quorate.client.ReadLevel;
import io.quorate.client.UserBinding;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Brings one tenant into the state that the file describes. Each attempt does only what a fresh
/// [Inventory] lacks, so it also continues after an interruption or an unknown outcome.
final class Provisioning {
  private static final int DEFAULT_REPLICAS = 3;

  private final EtcdClient client;
  private final Tenant tenant;
  private final boolean dryRun;
  private final List<String> changes = new ArrayList<>();
  private Optional<String> error = Optional.empty();
  private boolean pending = true;

  Provisioning(EtcdClient client, Tenant tenant, boolean dryRun) {
    this.client = client;
    this.tenant = tenant;
    this.dryRun = dryRun;
  }

  /// Whether another attempt may achieve more.
  boolean isPending() {
    return pending;
  }

  ApplyReport.Result result() {
    return new ApplyReport.Result(tenant.name(), tenant.user(), List.copyOf(changes), error);
  }

  void attempt(Inventory cluster) {
    try {
      error = engineConflict(cluster).or(() -> userConflict(cluster));
      if (error.isEmpty()) {
        provideKeyspace(cluster);
        provideUser(cluster);
      }
      pending = false;
    } catch (EtcdException e) {
      error = Optional.of(String.valueOf(e.getMessage()));
      pending = e.isTemporary() || e.reason() == Failure.Reason.ALREADY_EXISTS;
    }
  }

  private Optional<String> engineConflict(Inventory cluster) {
    return Optional.ofNullable(cluster.keyspaces().get(tenant.name()))
        .map(info -> KeyspaceEngine.of(info.getEngine()))
        .filter(present -> present != tenant.engine().orElse(present))
        .map(present ->
            "the keyspace has the engine %s, which cannot change".formatted(present.word()));
  }

  /// A new binding would hide the keys that the user's clients see now, or their loss.
  private Optional<String> userConflict(Inventory cluster) {
    String user = tenant.user();
    UserBinding binding = cluster.bindings().get(user);
    if (binding == null) {
      return cluster.users().contains(user) && hasRoles(user)
          ? Optional.of(
              "user %s has roles, which a binding would override; revoke them, or choose another user"
                  .formatted(user))
          : Optional.empty();
    } else if (binding.dropped() || !binding.keyspace().equals(tenant.name())) {
      return Optional.of(
          "user %s is bound to the %skeyspace %s; to bind it anew, first run 'quorate user unbind %s'"
              .formatted(user, binding.dropped() ? "dropped " : "", binding.keyspace(), user));
    }
    return Optional.empty();
  }

  private boolean hasRoles(String user) {
    AuthUserGetRequest request = AuthUserGetRequest.newBuilder().setName(user).build();
    return client.read(AuthGrpc.getUserGetMethod(), request, ReadLevel.LINEARIZABLE).getRolesCount()
        > 0;
  }

  /// A smaller cluster refuses the default number of replicas. Its keyspaces are on all members, so
  /// that they gain replicas when it grows, and a later run limits them to the default.
  private void provideKeyspace(Inventory cluster) {
    int replicas = cluster.voters() < DEFAULT_REPLICAS ? 0 : DEFAULT_REPLICAS;
    KeyspaceInfo present = cluster.keyspaces().get(tenant.name());
    Map<Setting, String> wanted = new TreeMap<>(tenant.settings());
    if (present == null || present.getReplicas() < replicas) {
      wanted.putIfAbsent(Setting.REPLICAS, SettingText.replicas(replicas));
    }
    if (present == null) {
      change("create keyspace", () -> create(Setting.options(wanted)));
      return;
    }
    wanted.entrySet().removeIf(each -> each.getValue().equals(each.getKey().valueIn(present)));
    if (!wanted.isEmpty()) {
      String description =
          wanted.keySet().stream()
              .map(each ->
                  "change %s from %s to %s"
                      .formatted(each.key(), each.valueIn(present), wanted.get(each)))
              .collect(Collectors.joining(", "));
      change(
          description, () -> client.keyspaceAdmin().update(tenant.name(), Setting.options(wanted)));
    }
  }

  private void create(KeyspaceOptions options) {
    tenant
        .engine()
        .ifPresentOrElse(
            engine -> client.keyspaceAdmin().create(tenant.name(), engine, options),
            () -> client.keyspaceAdmin().create(tenant.name(), options));
  }

  private void provideUser(Inventory cluster) {
    String user = tenant.user();
    if (!cluster.users().contains(user)) {
      AuthUserAddRequest request =
          AuthUserAddRequest.newBuilder()
              .setName(user)
              .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
              .build();
      change("add user " + user, () -> client.call(AuthGrpc.getUserAddMethod(), request));
    }
    if (!cluster.bindings().containsKey(user)) {
      change("bind user " + user, () -> client.keyspaceAdmin().bindUser(user, tenant.name()));
    }
  }

  private void change(String description, Runnable request) {
    if (!dryRun) {
      request.run();
    }
    changes.add(description);
  }
}

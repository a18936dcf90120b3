package io.quorate.server.call.tenant;

import io.grpc.Status;
import io.quorate.runtime.Outcome;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.call.Call;
import io.quorate.server.call.CallListener;
import io.quorate.server.call.Effect;
import io.quorate.server.call.Reach;
import io.quorate.server.call.UnaryCall;
import io.quorate.server.call.auth.AuthStore;
import io.quorate.server.call.guard.TenantRules;
import io.quorate.server.cluster.AuthState;
import io.quorate.server.cluster.Catalogue;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The streams and waiting calls in tenants' keyspaces, which end when their client loses access.
/// Both the client's member and the replica keep them, since either may be cut off. A change of
/// users or keyspaces costs only a look at the calls of the keyspaces that it concerns.
///
/// Thread-safe.
public final class TenantCalls {
  private final AuthStore users;
  private final TenantRules rules;

  // Guarded by this.
  private final Map<String, Set<Call<?, ?>>> byKeyspace = new LinkedHashMap<>();

  /// New calls are among them: their users may have changed twice since the last look.
  private final Set<Call<?, ?>> suspected = new LinkedHashSet<>();

  // Owned by the node's thread.
  private AuthState seenUsers = AuthState.INITIAL;
  private volatile boolean isConfirming;

  public TenantCalls(AuthStore users, TenantRules rules) {
    this.users = users;
    this.rules = rules;
  }

  /// Keeps a stream or a wait in a tenant's keyspace until it ends, and ignores other calls.
  public void add(Call<?, ?> call) {
    boolean lasts =
        !(call instanceof UnaryCall<?, ?> unary) || unary.work().effect() == Effect.WAIT;
    if (lasts
        && !Catalogue.isPermanent(call.keyspace())
        && call.method().reach() != Reach.EVERYBODY) {
      keep(call);
    }
  }

  private void keep(Call<?, ?> call) {
    call.listen(
        new CallListener() {
          @Override
          public void onEnd(Status status) {
            remove(call);
          }
        });
    synchronized (this) {
      byKeyspace.computeIfAbsent(call.keyspace(), _ -> new LinkedHashSet<>()).add(call);
      suspected.add(call);
    }
    if (call.hasEnded()) {
      remove(call);
    }
  }

  private synchronized void remove(Call<?, ?> call) {
    suspected.remove(call);
    Set<Call<?, ?>> calls = byKeyspace.get(call.keyspace());
    if (calls != null && calls.remove(call) && calls.isEmpty()) {
      byKeyspace.remove(call.keyspace());
    }
  }

  /// The calls in this keyspace may have lost access.
  public synchronized void suspect(String keyspace) {
    suspected.addAll(byKeyspace.getOrDefault(keyspace, Set.of()));
  }

  /// To be called regularly on the node's thread.
  public void maintain() {
    followUsers();
    if (isConfirming) {
      return;
    }
    List<Call<?, ?>> lost = takeSuspects().stream().filter(call -> loss(call).isPresent()).toList();
    if (!lost.isEmpty()) {
      // This member may be behind the one that has accepted a call.
      isConfirming = true;
      users.refresh(outcome -> {
        isConfirming = false;
        if (outcome instanceof Outcome.Done<?>) {
          lost.forEach(call -> loss(call).ifPresent(call::abort));
        }
        // A call that was sending needs another attempt.
        lost.stream().map(Call::keyspace).distinct().forEach(this::suspect);
      });
    }
  }

  private void followUsers() {
    AuthState present = users.latest().state();
    if (present.enabled() != seenUsers.enabled()) {
      suspectAll();
    }
    for (var change : present.users().changesSince(seenUsers.users())) {
      seenUsers.binding(change.key()).ifPresent(binding -> suspect(binding.keyspace()));
    }
    for (var change : present.revocations().changesSince(seenUsers.revocations())) {
      seenUsers.binding(change.key()).ifPresent(binding -> suspect(binding.keyspace()));
    }
    seenUsers = present;
  }

  private synchronized void suspectAll() {
    byKeyspace.values().forEach(suspected::addAll);
  }

  private synchronized List<Call<?, ?>> takeSuspects() {
    List<Call<?, ?>> calls = List.copyOf(suspected);
    suspected.clear();
    return calls;
  }

  /// As in etcd, the calls of a user without a binding outlive its rights. A drop or a restore ends
  /// the calls of its keyspace by itself.
  private Optional<Status> loss(Call<?, ?> call) {
    if (call.scope().binding().isEmpty()) {
      return rules.suspension(call);
    }
    boolean isStillBound =
        call.head()
            .identity()
            .binding()
            .filter(binding -> binding.keyspace().equals(call.keyspace()))
            .isPresent();
    return rules
        .refusal(call)
        .or(() -> isStillBound ? Optional.empty() : Optional.of(Errors.PERMISSION_DENIED));
  }
}

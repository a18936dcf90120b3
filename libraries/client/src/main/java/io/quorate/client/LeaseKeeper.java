package io.quorate.client;

import io.quorate.api.etcd.LeaseGrantRequest;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseKeepAliveRequest;
import io.quorate.api.etcd.LeaseKeepAliveResponse;
import io.quorate.api.etcd.LeaseRevokeRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/// Grants leases, and renews them over one stream. Each is renewed when a third of its time has
/// passed. The rest is divided among the nodes: one that does not answer in its part is replaced by
/// the next one.
final class LeaseKeeper {
  private final UnaryCalls calls;
  private final ResumingStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream;
  private final Executor context;

  // Used in the stream's context only.
  private final Map<Long, Lease> leases = new HashMap<>();
  private boolean isOpen;

  LeaseKeeper(UnaryCalls calls) {
    this.calls = calls;
    this.stream =
        new ResumingStream<>(calls, LeaseGrpc.getLeaseKeepAliveMethod(), false, new Responses());
    this.context = stream.context();
  }

  Environment environment() {
    return calls.environment();
  }

  /// Leases that a slow node grants in addition are not used, and soon end. If the future is
  /// cancelled, the lease is revoked.
  ///
  /// @throws IllegalArgumentException if the time is not positive
  CompletableFuture<Lease> grant(Duration ttl) {
    requirePositive(ttl);
    LeaseGrantRequest request =
        LeaseGrantRequest.newBuilder().setTTL(ttl.plusNanos(999_999_999).toSeconds()).build();
    UnaryCalls until = calls.untilTimeout();
    CompletableFuture<Lease> result = new CompletableFuture<>();
    var unused =
        until
            .retry(() -> grant(until, request))
            .thenCompose(lease ->
                untilRenewal(lease) > 0
                    ? CompletableFuture.completedFuture(lease)
                    // Connecting has taken much of its time. Now there is a connection.
                    : grant(until, request))
            .whenComplete((lease, error) -> {
              if (error != null) {
                result.completeExceptionally(error);
                return;
              }
              context.execute(() -> {
                leases.put(lease.id(), lease);
                schedule(lease, untilRenewal(lease));
              });
              if (!result.complete(lease)) {
                var unusedClose = lease.closeAsync();
              }
            });
    return result;
  }

  static void requirePositive(Duration ttl) {
    if (ttl.isNegative() || ttl.isZero()) {
      throw new IllegalArgumentException("a lease needs a positive time, not " + ttl);
    }
  }

  private CompletableFuture<Lease> grant(UnaryCalls until, LeaseGrantRequest request) {
    long sentNanos = environment().nanoTime();
    return until.read(
        LeaseGrpc.getLeaseGrantMethod(),
        request,
        granted ->
            new Lease(this, granted.getID(), Duration.ofSeconds(granted.getTTL()), sentNanos));
  }

  /// The future never fails: without renewals the lease ends anyway.
  CompletableFuture<Void> revoke(Lease lease) {
    context.execute(() -> remove(lease));
    LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder().setID(lease.id()).build();
    UnaryCalls until = calls.untilTimeout();
    return until
        .retry(() -> until.read(LeaseGrpc.getLeaseRevokeMethod(), request, Function.identity()))
        .handle((response, error) -> null);
  }

  private void remove(Lease lease) {
    lease.timer.cancel(false);
    leases.remove(lease.id());
    if (leases.isEmpty() && isOpen) {
      isOpen = false;
      stream.close();
    }
  }

  /// A third of the time after the last renewal was sent.
  private static long untilRenewal(Lease lease) {
    return lease.remainingNanos() - lease.ttl().multipliedBy(2).dividedBy(3).toNanos();
  }

  private void awaitResponse(Lease lease) {
    schedule(
        lease, lease.ttl().multipliedBy(2).dividedBy(3L * (calls.nodes().count() + 1)).toNanos());
  }

  /// Checks a lease after this time, and not later than at its end.
  private void schedule(Lease lease, long nanos) {
    lease.timer.cancel(false);
    Duration delay = Duration.ofNanos(Math.max(0, Math.min(nanos, lease.remainingNanos())));
    lease.timer = environment().after(delay, context, () -> check(lease));
  }

  private void check(Lease lease) {
    if (!lease.isAlive()) {
      remove(lease);
    } else if (lease.awaitsResponse && isOpen) {
      awaitResponse(lease);
      stream.reopen("a lease was not renewed in time");
    } else if (isOpen) {
      renew(lease);
    } else {
      awaitResponse(lease); // first, so that the next check comes even if the call cannot begin
      isOpen = true;
      stream.open();
    }
  }

  private void renew(Lease lease) {
    lease.sentNanos = environment().nanoTime();
    lease.awaitsResponse = true;
    stream.send(LeaseKeepAliveRequest.newBuilder().setID(lease.id()).build());
    awaitResponse(lease);
  }

  private final class Responses implements ResumingStream.Handler<LeaseKeepAliveResponse> {
    @Override
    public void opened() {
      stream.request();
      List.copyOf(leases.values()).forEach(LeaseKeeper.this::renew);
    }

    @Override
    public void received(LeaseKeepAliveResponse response) {
      stream.request();
      Lease lease = leases.get(response.getID());
      if (lease == null) {
        return;
      }
      if (response.getTTL() <= 0) {
        lease.end();
      }
      if (lease.isAlive()) {
        lease.awaitsResponse = false;
        lease.renewed(Duration.ofSeconds(response.getTTL()));
        schedule(lease, untilRenewal(lease));
      } else {
        remove(lease);
      }
    }

    /// The next check of a lease tries again.
    @Override
    public void failed(EtcdException reason) {
      isOpen = false;
    }
  }
}

package io.quorate.server.guard;

import io.grpc.MethodDescriptor;
import io.quorate.api.activity.ActivityRequest;
import io.quorate.api.etcd.LeaseRevokeRequest;
import io.quorate.api.etcd.LeaseRevokeResponse;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.StatusRequest;
import io.quorate.api.keyspace.PlacementRequest;
import io.quorate.api.replica.DescribeRequest;
import io.quorate.server.cluster.Membership;
import io.quorate.server.keyspace.request.ReadOptions;
import io.quorate.server.rpc.ApiMethod;
import io.quorate.server.rpc.DeferredRequests;
import io.quorate.server.rpc.Errors;
import io.quorate.server.rpc.StreamMethod;
import io.quorate.server.rpc.UnaryMethod;
import java.util.function.UnaryOperator;

/// Makes methods execute only the requests that this server may execute now, for this client. As in
/// etcd, a learner only executes requests that it can answer from its own state.
public final class MethodGuard {
  private final Membership membership;
  private final AccessGuard access;
  private final AlarmGuard alarms;

  public MethodGuard(Membership membership, AccessGuard access, Alarms alarms) {
    this.membership = membership;
    this.access = access;
    this.alarms = new AlarmGuard(alarms);
  }

  /// Lets transactions use leases of keyspaces on other members. To be called before any request.
  ///
  /// @param route forwards a method to a replica
  /// @return the method that this member has to serve for the others
  public ApiMethod routeLeaseChecks(
      UnaryOperator<UnaryMethod<LeaseRevokeRequest, LeaseRevokeResponse>> route) {
    var local = guard(RemoteLeaseCheck.METHOD);
    access.useForRemoteLeases(new RemoteLeaseCheck(route.apply(local)));
    return local;
  }

  /// The method with all checks.
  public ApiMethod guard(ApiMethod method) {
    return switch (method) {
      case UnaryMethod<?, ?> unary -> guard(unary);
      case StreamMethod<?, ?> stream -> guard(stream);
    };
  }

  private <Q, A> UnaryMethod<Q, A> guard(UnaryMethod<Q, A> unary) {
    return new UnaryMethod<>(
        unary.method(),
        (request, reply) -> {
          if (membership.isLearner() && !isForLearners(request)) {
            reply.fail(Errors.NOT_BY_LEARNER);
          } else {
            access.check(
                request,
                reply,
                () -> alarms.check(request, reply, () -> unary.handler().accept(request, reply)));
          }
        });
  }

  /// A stream of requests changes nothing that alarms concern.
  private <Q, A> StreamMethod<Q, A> guard(StreamMethod<Q, A> stream) {
    return new StreamMethod<>(
        stream.method(),
        client -> {
          if (membership.isLearner() && !isForLearners(stream.method())) {
            client.fail(Errors.NOT_BY_LEARNER);
            return new DeferredRequests<>();
          }
          return new GuardedRequests<>(stream.call().apply(client), access);
        },
        stream.message());
  }

  private static boolean isForLearners(Object request) {
    return request instanceof StatusRequest
        || request instanceof ActivityRequest
        || request instanceof DescribeRequest
        || request instanceof PlacementRequest
        || (request instanceof RangeRequest range
            && ReadOptions.current().isLocal(range.getSerializable()));
  }

  private static boolean isForLearners(MethodDescriptor<?, ?> stream) {
    return stream
        .getFullMethodName()
        .equals(MaintenanceGrpc.getSnapshotMethod().getFullMethodName());
  }
}

package io.quorate.server.call.guard;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseRevokeRequest;
import io.quorate.api.etcd.LeaseRevokeResponse;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.OpenCall;
import io.quorate.server.base.rpc.Reply;
import io.quorate.server.call.ApiMethod;
import io.quorate.server.call.Audit;
import io.quorate.server.call.CallHead;
import io.quorate.server.call.Effect;
import io.quorate.server.call.Handler;
import io.quorate.server.call.Reach;
import io.quorate.server.call.Repeat;
import io.quorate.server.call.Step;
import io.quorate.server.call.UnaryCall;
import java.util.List;
import java.util.Set;

/// Asks a replica whether the caller of a transaction may attach a key to a lease. That needs the
/// same rights as revoking the lease, so the question is a guarded method that takes such a request
/// and does nothing. No port offers it.
///
/// @param steps those of a call that this member begins itself
public record RemoteLeaseCheck(List<Step> steps) {
  private static final MethodDescriptor<LeaseRevokeRequest, LeaseRevokeResponse> CHECK =
      LeaseGrpc.getLeaseRevokeMethod().toBuilder()
          .setFullMethodName("quorate.internal.Access/CheckLease")
          .build();

  public static final ApiMethod<LeaseRevokeRequest, LeaseRevokeResponse> METHOD =
      new ApiMethod<>(
          CHECK,
          Reach.KEYSPACE,
          RequiredAccess::revoke,
          (_, _) -> Effect.REPORT.work(),
          _ -> Repeat.ALWAYS,
          Audit.never(),
          List.of(),
          new Handler.Unary<>(
              (_, call) -> call.answer(LeaseRevokeResponse.getDefaultInstance()),
              Set.of(Handler.Trait.AT_REPLICA)));

  /// The transaction fails unless it is allowed.
  ///
  /// @param head that of the transaction's call, in the keyspace of the lease
  void run(CallHead head, long lease, OpenCall transaction, Runnable whenAllowed) {
    LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder().setID(lease).build();
    Reply<LeaseRevokeResponse> reply =
        new Reply<>() {
          @Override
          public void answer(LeaseRevokeResponse response) {
            whenAllowed.run();
          }

          @Override
          public void fail(Status status) {
            transaction.fail(Errors.withoutEffect(status));
          }
        };
    new UnaryCall<>(METHOD, head, request, reply).begin(steps);
  }
}

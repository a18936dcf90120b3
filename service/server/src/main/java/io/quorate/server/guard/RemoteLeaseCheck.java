package io.quorate.server.guard;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseRevokeRequest;
import io.quorate.api.etcd.LeaseRevokeResponse;
import io.quorate.server.metadata.KeyspaceSelector;
import io.quorate.server.rpc.Errors;
import io.quorate.server.rpc.OpenCall;
import io.quorate.server.rpc.Reply;
import io.quorate.server.rpc.UnaryMethod;

/// Asks a replica whether the caller of a transaction may attach a key to a lease. That needs the
/// same rights as revoking the lease, so the question is a guarded method that takes such a request
/// and does nothing. No port offers it.
///
/// @param routed the guarded [#METHOD] for keyspaces on any member
record RemoteLeaseCheck(UnaryMethod<LeaseRevokeRequest, LeaseRevokeResponse> routed) {
  private static final MethodDescriptor<LeaseRevokeRequest, LeaseRevokeResponse> CHECK =
      LeaseGrpc.getLeaseRevokeMethod().toBuilder()
          .setFullMethodName("quorate.internal.Access/CheckLease")
          .build();

  static final UnaryMethod<LeaseRevokeRequest, LeaseRevokeResponse> METHOD =
      new UnaryMethod<>(
          CHECK, (_, reply) -> reply.answer(LeaseRevokeResponse.getDefaultInstance()));

  /// To be called in the context of the transaction's call, which fails unless it is allowed.
  void run(String keyspace, long lease, OpenCall transaction, Runnable whenAllowed) {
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
    KeyspaceSelector.context(keyspace).run(() -> routed.handler().accept(request, reply));
  }
}

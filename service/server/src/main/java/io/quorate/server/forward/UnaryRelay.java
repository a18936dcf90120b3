package io.quorate.server.forward;

import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.Status;
import io.quorate.api.election.CampaignRequest;
import io.quorate.api.election.LeaderRequest;
import io.quorate.api.etcd.HashKVRequest;
import io.quorate.api.etcd.LeaseLeasesRequest;
import io.quorate.api.etcd.LeaseTimeToLiveRequest;
import io.quorate.api.etcd.RangeRequest;
import io.quorate.api.etcd.StatusRequest;
import io.quorate.api.lock.LockRequest;
import io.quorate.api.replica.DescribeRequest;
import io.quorate.bytes.Bytes;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.server.peer.MemberStream;
import io.quorate.server.rpc.Errors;
import io.quorate.server.rpc.Reply;
import org.jspecify.annotations.Nullable;

/// Passes the response of a forwarded unary call to its client. Owned by the node's thread.
final class UnaryRelay<A> implements ForwardedCall.Client {
  private final ForwardingParts parts;
  private final Marshaller<A> marshaller;
  private final Object request;
  private final Reply<A> reply;
  private @Nullable RelayedParts longResponse;

  UnaryRelay(ForwardingParts parts, Marshaller<A> marshaller, Object request, Reply<A> reply) {
    this.parts = parts;
    this.marshaller = marshaller;
    this.request = request;
    this.reply = reply;
  }

  /// Reads, and calls that keep their place in the queue of a lock if they are repeated.
  static boolean isIdempotent(Object request) {
    return switch (request) {
      case RangeRequest _,
          LeaseTimeToLiveRequest _,
          LeaseLeasesRequest _,
          LeaderRequest _,
          StatusRequest _,
          HashKVRequest _,
          DescribeRequest _ ->
          true;
      case LockRequest lock -> lock.getLease() != 0;
      case CampaignRequest campaign -> campaign.getLease() != 0;
      default -> false;
    };
  }

  @Override
  public boolean isRepeatable() {
    return isIdempotent(request);
  }

  @Override
  public boolean isLasting() {
    return request instanceof LockRequest || request instanceof CampaignRequest;
  }

  @Override
  public Status overloaded() {
    return isRepeatable() ? Errors.ofRepeatable(Reason.OVERLOADED) : Errors.of(Reason.OVERLOADED);
  }

  @Override
  public void onResponse(ReplicaResponse response, MemberStream replica) {
    Bytes content = response.content();
    if (response.kind() == ReplicaResponse.Kind.MESSAGE) {
      reply.answerBy(parts.parsers(), () -> reply.answer(Wire.parse(marshaller, content)));
      return;
    }
    if (longResponse == null) {
      longResponse = new RelayedParts(replica, parts.clients(), parts.calls()::execute);
      reply.answerInParts(longResponse);
    }
    longResponse.add(content, response.kind() == ReplicaResponse.Kind.LAST_PART);
  }

  @Override
  public void onStatus(Status status) {
    if (longResponse != null) {
      longResponse.fail(status);
    } else if (!reply.isAbandoned()) {
      reply.fail(status);
    }
  }
}

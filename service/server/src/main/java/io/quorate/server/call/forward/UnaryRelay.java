package io.quorate.server.call.forward;

import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.Status;
import io.quorate.bytes.Bytes;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.server.base.peer.MemberStream;
import io.quorate.server.base.rpc.Attachment;
import io.quorate.server.call.Effect;
import io.quorate.server.call.Repeat;
import io.quorate.server.call.UnaryCall;
import org.jspecify.annotations.Nullable;

/// Passes the response of a forwarded unary call to its client. Owned by the node's thread.
final class UnaryRelay<A> implements ForwardedCall.Client {
  private final ForwardingParts parts;
  private final Marshaller<A> marshaller;
  private final UnaryCall<?, A> reply;
  private @Nullable RelayedParts longResponse;

  UnaryRelay(ForwardingParts parts, UnaryCall<?, A> call) {
    this.parts = parts;
    this.marshaller = call.method().descriptor().getResponseMarshaller();
    this.reply = call;
  }

  @Override
  public boolean isRepeatable() {
    return reply.repeat() == Repeat.ALWAYS;
  }

  @Override
  public boolean isLasting() {
    return reply.work().effect() == Effect.WAIT;
  }

  @Override
  public Attachment attachment() {
    return reply.attachment();
  }

  @Override
  public Status overloaded() {
    return reply.repeat().error(Reason.OVERLOADED);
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

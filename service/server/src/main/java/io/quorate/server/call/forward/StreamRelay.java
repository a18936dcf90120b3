package io.quorate.server.call.forward;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.bytes.Bytes;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.server.base.peer.MemberStream;
import io.quorate.server.base.rpc.Answers;
import io.quorate.server.base.rpc.Attachment;
import io.quorate.server.base.rpc.Errors;
import io.quorate.server.base.rpc.OpenCall;
import io.quorate.server.base.rpc.Requests;
import io.quorate.server.call.StreamCall;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// Connects a client's stream with a replica. Requests wait until a replica has accepted the
/// stream, so none is ever sent twice. Responses go to the client's connection at once, which is
/// charged for them, and the replica gets no credit while the client is behind.
///
/// The state is owned by the node's thread. A worker converts the responses, one batch at a time.
final class StreamRelay<Q, A> implements Requests<Q>, ForwardedCall.Client {
  private record PendingRequest(Bytes message, Runnable next) {}

  private final ForwardingParts parts;
  private final MethodDescriptor<Q, A> method;
  private final Answers<A> client;
  private final ForwardedCall call;
  private final Queue<PendingRequest> requests = new ArrayDeque<>(2);
  private List<Bytes> responses = new ArrayList<>();
  private @Nullable MemberStream replica;
  private @Nullable Status result;
  private boolean isDelivering;
  private boolean isDeliveryDue;
  private volatile boolean isCancelled;

  StreamRelay(ForwardingParts parts, StreamCall<Q, A> client) {
    this.parts = parts;
    this.method = client.method().descriptor();
    this.client = client;
    this.call =
        new ForwardedCall(
            parts,
            client.head(),
            ForwardedRequest.Body.ofStream(method.getFullMethodName())
                .withMessage(client.attachment().takePosition()),
            this,
            false);
  }

  ForwardedCall call() {
    return call;
  }

  @Override
  public void request(Q request, Runnable next) {
    send(ForwardedRequest.wrapStreamed(Wire.encode(method.getRequestMarshaller(), request)), next);
  }

  @Override
  public void end() {
    send(Bytes.EMPTY, () -> {});
  }

  private void send(Bytes message, Runnable next) {
    parts
        .calls()
        .execute(() -> {
          requests.add(new PendingRequest(message, next));
          onReady();
        });
  }

  @Override
  public void onReady() {
    while (replica != null && result == null && replica.isReady() && !requests.isEmpty()) {
      PendingRequest request = requests.remove();
      replica.send(request.message);
      request.next.run();
    }
  }

  @Override
  public void ready() {
    parts.calls().execute(this::deliver);
  }

  @Override
  public void cancel() {
    isCancelled = true;
    fail(Status.CANCELLED);
  }

  @Override
  public void fail(Status status) {
    parts.calls().execute(() -> call.fail(status));
  }

  @Override
  public boolean isRepeatable() {
    return true;
  }

  @Override
  public boolean isLasting() {
    return true;
  }

  @Override
  public Attachment attachment() {
    return client.attachment();
  }

  @Override
  public Status overloaded() {
    return Errors.ofRepeatable(Reason.OVERLOADED);
  }

  @Override
  public void onResponse(ReplicaResponse response, MemberStream source) {
    if (response.kind() == ReplicaResponse.Kind.ACCEPTED) {
      replica = source;
      onReady();
      return;
    }
    if (responses.isEmpty()) {
      source.pause();
      parts.calls().execute(this::deliver); // after the other responses of the packet
    }
    responses.add(response.content());
  }

  @Override
  public void onStatus(Status status) {
    result = status;
    deliver();
  }

  private void deliver() {
    isDeliveryDue = isDelivering;
    if (isDelivering || isCancelled) {
      return;
    }
    isDelivering = true;
    List<Bytes> batch = responses;
    responses = new ArrayList<>();
    Status last = result;
    // Not the call itself, whose task could be skipped: the next delivery waits for this one.
    OpenCall failure = status -> client.fail(status);
    failure.answerBy(parts.workers().answers(), () -> sendToClient(batch, last));
  }

  /// No delivery follows the one with the status.
  private void sendToClient(List<Bytes> batch, @Nullable Status last) {
    if (!batch.isEmpty()) {
      client.sendAll(
          batch.stream().map(each -> Wire.parse(method.getResponseMarshaller(), each)).toList());
    }
    if (last == null) {
      boolean keepsUp = client.isReady();
      parts.calls().execute(() -> delivered(keepsUp));
    } else if (last.isOk()) {
      client.end();
    } else {
      client.fail(last);
    }
  }

  private void delivered(boolean keepsUp) {
    isDelivering = false;
    if (keepsUp && replica != null) {
      replica.resume();
      if (!responses.isEmpty()) {
        replica.pause();
      }
    }
    if (isDeliveryDue) {
      deliver();
    }
  }
}

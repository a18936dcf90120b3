package io.quorate.server.forward;

import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.bytes.Bytes;
import io.quorate.grpc.ClientHeadroom;
import io.quorate.grpc.RefusedRequestException;
import io.quorate.runtime.Outcome;
import io.quorate.server.peer.MemberStream;
import io.quorate.server.rpc.DeferredRequests;
import io.quorate.server.rpc.ReplyTask;
import io.quorate.server.rpc.StreamMethod;
import io.quorate.server.rpc.StreamMethod.Answers;
import io.quorate.server.rpc.StreamMethod.Requests;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// A forwarded stream at the replica. As on a client's connection, the next request is executed
/// only when the service asks for it and the client reads its responses.
///
/// Any thread may send responses; the requests are owned by the node's thread.
final class ServedStream<Q, A> implements Answers<A>, MemberStream.Listener {
  private final Executor nodeThread;
  private final MethodDescriptor<Q, A> method;
  private final ForwardingParts parts;
  private final Context context;
  private final ReplicaEnd end;
  private final Queue<Bytes> waiting = new ArrayDeque<>(2);
  private Requests<Q> service = new DeferredRequests<>();
  private boolean wantsRequest = true;
  private @Nullable ServedRequest latest;

  private ServedStream(
      ForwardingParts parts, MethodDescriptor<Q, A> method, Context context, ReplicaEnd end) {
    this.nodeThread = parts.calls()::execute;
    this.parts = parts;
    this.method = method;
    this.context = context;
    this.end = end;
  }

  static <Q, A> ServedStream<Q, A> begin(
      ForwardingParts parts, StreamMethod<Q, A> stream, Context context, ReplicaEnd end) {
    ServedStream<Q, A> call = new ServedStream<>(parts, stream.method(), context, end);
    end.send(ReplicaResponse.Kind.ACCEPTED, Bytes.EMPTY);
    call.execute(() -> call.service = stream.call().apply(call));
    return call;
  }

  private void execute(Runnable action) {
    context.run(new ReplyTask(this::fail, action));
  }

  @Override
  public void onMessage(Bytes message) {
    if (waiting.isEmpty()) {
      end.stream().pause();
    }
    waiting.add(message);
    end.memory().add(message.length());
    passRequests();
  }

  private void passRequests() {
    while (!waiting.isEmpty() && (waiting.element().isEmpty() || (wantsRequest && isReady()))) {
      Bytes message = waiting.remove();
      end.memory().add(-message.length());
      wantsRequest = false;
      execute(
          message.isEmpty() ? service::end : () -> pass(ForwardedRequest.unwrapStreamed(message)));
      if (waiting.isEmpty()) {
        end.stream().resume();
      }
    }
  }

  private void pass(Bytes message) {
    ServedRequest request = new ServedRequest(parts, 0);
    latest = request;
    try {
      service.request(
          request.parse(method, message), () -> nodeThread.execute(() -> passAfter(request)));
    } catch (RefusedRequestException e) {
      service.fail(e.status());
    }
  }

  private void passAfter(ServedRequest executed) {
    executed.release();
    wantsRequest = true;
    passRequests();
  }

  @Override
  public void onReady() {
    passRequests();
    service.ready();
  }

  @Override
  public void onEnd(Outcome<Bytes> outcome) {
    waiting.clear();
    end.ended();
    if (latest != null) {
      latest.callEnded();
    }
    service.cancel();
  }

  @Override
  public boolean isReady() {
    return end.stream().isReady();
  }

  @Override
  public boolean hasRoomFor(long bytes) {
    return ClientHeadroom.hasRoomFor(end.memory(), bytes);
  }

  @Override
  public boolean isMemoryExceeded() {
    return end.memory().room() < 0;
  }

  @Override
  public boolean hold(long bytes, boolean isAssured) {
    return ClientHeadroom.hold(end.memory(), bytes, isAssured);
  }

  @Override
  public void send(A answer) {
    end.send(ReplicaResponse.Kind.MESSAGE, Wire.encode(method.getResponseMarshaller(), answer));
  }

  @Override
  public void end() {
    end.finish(Status.OK);
  }

  @Override
  public void fail(Status status) {
    end.finish(status);
  }
}

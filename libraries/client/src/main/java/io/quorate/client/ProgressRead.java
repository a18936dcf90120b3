package io.quorate.client;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A read whose responses report progress, until the last one has the result. It may take any time,
/// so the timeout applies to each response. If a node fails, the next one starts again.
final class ProgressRead<Q, R> extends ClientCall.Listener<R> {
  /// A response, or without one the end of the call.
  private record Event<R>(@Nullable R response, Status status) {}

  private final UnaryCalls calls;
  private final ClientCall<Q, R> call;

  /// Holds at most one response, because the next one is requested after it was taken.
  private final Queue<Event<R>> events = new ConcurrentLinkedQueue<>();

  private volatile CompletableFuture<Void> arrival = new CompletableFuture<>();

  private @Nullable R lastResponse;

  private ProgressRead(UnaryCalls calls, ClientCall<Q, R> call) {
    this.calls = calls;
    this.call = call;
  }

  static <Q, R> R run(
      UnaryCalls calls,
      MethodDescriptor<Q, R> method,
      Q request,
      Runnable begins,
      Consumer<R> progress) {
    Nodes nodes = calls.nodes();
    int first = nodes.preferred();
    int attempts = nodes.attempts(first);
    for (int attempt = 0; ; attempt++) {
      int node = (first + attempt) % nodes.count();
      var read = new ProgressRead<>(calls, calls.newCall(node, method));
      begins.run();
      Status status = read.receiveAll(request, progress);
      if (status.isOk() && read.lastResponse != null) {
        return read.lastResponse;
      }
      if (attempt + 1 == attempts
          || !Nodes.isFaultOfNode(status)
          || Thread.currentThread().isInterrupted()) {
        throw new EtcdException(nodes.endpoint(node), Failure.of(status));
      }
      nodes.leave(node);
    }
  }

  private Status receiveAll(Q request, Consumer<R> progress) {
    call.start(this, new Metadata());
    try {
      call.sendMessage(request);
      call.halfClose();
      while (true) {
        call.request(1);
        Event<R> event = nextEvent();
        if (event == null) {
          return Status.DEADLINE_EXCEEDED.withDescription(
              "no answer within " + Failure.seconds(calls.timeout()));
        }
        R response = event.response();
        if (response == null) {
          return event.status();
        }
        lastResponse = response;
        progress.accept(response);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Status.CANCELLED.withDescription("the thread was interrupted");
    } finally {
      call.cancel("the read has ended", null);
    }
  }

  /// Null after the timeout.
  private @Nullable Event<R> nextEvent() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    long end = calls.environment().nanoTime() + calls.timeout().toNanos();
    while (true) {
      CompletableFuture<Void> signal = new CompletableFuture<>();
      arrival = signal;
      Event<R> event = events.poll();
      if (event != null
          || !calls.environment().await(signal, end - calls.environment().nanoTime())) {
        return event;
      }
    }
  }

  private void add(Event<R> event) {
    events.add(event);
    arrival.complete(null);
  }

  @Override
  public void onMessage(R response) {
    add(new Event<>(response, Status.OK));
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    add(new Event<>(null, status));
  }
}

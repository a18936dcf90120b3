package io.quorate.server.call;

import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.quorate.server.base.rpc.Answers;
import io.quorate.server.base.rpc.DeferredRequests;
import io.quorate.server.base.rpc.Requests;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// A call with streams of requests and answers. Its requests wait until the steps have decided who
/// gets them.
public final class StreamCall<Q, A> extends Call<Q, A> implements Answers<A> {
  private final Handler.Streaming<Q, A> handler;
  private final Answers<A> transport;
  private final DeferredRequests<Q> arriving = new Arriving();

  /// The number of running uses of the transport; negative after [#abort].
  private final AtomicInteger uses = new AtomicInteger();

  /// The requests that have passed all filters.
  private DeferredRequests<Q> filtered = arriving;

  public StreamCall(ApiMethod<Q, A> method, CallHead head, Answers<A> transport) {
    super(method, head);
    this.handler = (Handler.Streaming<Q, A>) method.handler();
    this.transport = transport;
  }

  /// Where the transport puts the requests. Others can [end the call][Requests#fail] there.
  public Requests<Q> requests() {
    return arriving;
  }

  /// Empty if the stream ends with its replica.
  public Optional<StreamPosition<Q, A>> newPosition() {
    return handler.position().map(Supplier::get);
  }

  /// Lets all requests pass a filter.
  ///
  /// @param filter gets the receiver of those that it passes on
  public void filter(UnaryOperator<Requests<Q>> filter) {
    DeferredRequests<Q> before = filtered;
    filtered = new DeferredRequests<>();
    before.passTo(filter.apply(filtered));
  }

  /// Sets who executes the requests.
  public void passTo(Requests<Q> receiver) {
    filtered.passTo(receiver);
  }

  @Override
  public void execute() {
    passTo(handler.body().apply(this));
  }

  @Override
  public void send(A answer) {
    unlessAborted(() -> {
      tellSent(handler.length().applyAsInt(answer));
      transport.send(answer);
    });
  }

  @Override
  public void sendAll(List<A> answers) {
    long bytes = 0;
    for (A answer : answers) {
      bytes += handler.length().applyAsInt(answer);
    }
    tellSent(bytes);
    unlessAborted(() -> transport.sendAll(answers));
  }

  @Override
  public void end() {
    unlessAborted(() -> {
      tellResult(Status.OK, null);
      tellEnd(Status.OK);
      transport.end();
    });
  }

  @Override
  public void fail(Status status) {
    unlessAborted(() -> endWith(status));
  }

  /// Does nothing while the handler is sending, so the caller has to try again.
  @Override
  public void abort(Status status) {
    if (uses.compareAndSet(0, Integer.MIN_VALUE) && !hasEnded()) {
      endWith(status);
      arriving.cancel();
    }
  }

  private void endWith(Status status) {
    tellResult(status, null);
    tellEnd(status);
    transport.fail(status);
  }

  private void unlessAborted(Runnable use) {
    try {
      if (uses.incrementAndGet() > 0) {
        use.run();
      }
    } finally {
      uses.decrementAndGet();
    }
  }

  @Override
  public boolean isReady() {
    return uses.get() >= 0 && transport.isReady();
  }

  @Override
  public boolean hasRoomFor(long bytes) {
    return transport.hasRoomFor(bytes);
  }

  @Override
  public boolean isMemoryExceeded() {
    return transport.isMemoryExceeded();
  }

  @Override
  public boolean hold(long bytes, boolean isAssured) {
    return transport.hold(bytes, isAssured);
  }

  @Override
  public void assignTo(String keyspace) {
    transport.assignTo(keyspace);
  }

  @Override
  public Object client() {
    return transport.client();
  }

  private final class Arriving extends DeferredRequests<Q> {
    @Override
    public void request(Q request, Runnable next) {
      tellReceived(((MessageLite) request).getSerializedSize());
      super.request(request, next);
    }

    @Override
    public void cancel() {
      tellEnd(CANCELLED);
      super.cancel();
    }
  }
}

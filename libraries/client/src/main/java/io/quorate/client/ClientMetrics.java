package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.micrometer.core.instrument.LongTaskTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.function.Consumer;
import org.apiguardian.api.API;

/// Records the calls of a client with Micrometer, which the program must have among its own
/// dependencies. Pass it to [Endpoint#withInterceptors].
///
/// - `quorate.client.requests` is a timer with the tags `method` and `status`. A request that is
///   repeated at another node counts once for each node.
/// - `quorate.client.streams` is a long task timer with the tag `method`. Its active tasks are the
///   open streams, such as those of watches and leases.
@API(status = STABLE)
public final class ClientMetrics implements ClientInterceptor {
  private final MeterRegistry registry;

  // A program that has a registry requires Micrometer's module itself.
  @SuppressWarnings("exports")
  public ClientMetrics(MeterRegistry registry) {
    this.registry = registry;
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        String name = method.getFullMethodName();
        Consumer<Status> end =
            method.getType() == MethodDescriptor.MethodType.UNARY
                ? timeRequest(name)
                : timeStream(name);
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                try {
                  end.accept(status);
                } finally {
                  super.onClose(status, trailers);
                }
              }
            },
            headers);
      }
    };
  }

  private Consumer<Status> timeRequest(String method) {
    Timer.Sample sample = Timer.start(registry);
    return status ->
        sample.stop(
            Timer.builder("quorate.client.requests")
                .description("Requests to a node")
                .tags("method", method, "status", status.getCode().name())
                .register(registry));
  }

  private Consumer<Status> timeStream(String method) {
    LongTaskTimer.Sample sample =
        LongTaskTimer.builder("quorate.client.streams")
            .description("Open streams")
            .tag("method", method)
            .register(registry)
            .start();
    return status -> sample.stop();
  }
}

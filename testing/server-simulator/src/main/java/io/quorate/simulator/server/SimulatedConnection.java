package io.quorate.simulator.server;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.protocol.NodeId;
import io.quorate.simulator.server.inprocess.InProcessServer;
import io.quorate.workloads.testbed.Wiretap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A connection of the Java client to a simulated server. The messages of a call keep their order.
/// Until the faults end, some requests are delayed for long, and calls break at any moment, unless
/// the [ClientRoute] is direct.

final class SimulatedConnection extends ManagedChannel {
  private static final long DELAY_NANOS_MAX = 300_000;

  /// One of this number of messages to the server is delayed, and one of this number of calls with
  /// one answer breaks. Each stream does.
  private static final int RARELY = 15;

  /// Times of faults are up to two to a power in this range, in nanoseconds.
  private static final int FAULT_LOG_MIN = 18;

  private static final int FAULT_LOG_MAX = 31;

  private final SimulatedCluster cluster;
  private final SimulatedClientProcess process;
  private final RandomGenerator random;
  private final ClientRoute route;
  private final Wiretap wiretap;
  private final NodeId node;
  private final Set<Call<?, ?>> open = new LinkedHashSet<>();
  private boolean isShutdown;

  SimulatedConnection(
      SimulatedCluster cluster, SimulatedClientProcess process, ClientRoute route, NodeId node) {
    this.cluster = cluster;
    this.process = process;
    this.random = process.random();
    this.route = route;
    this.wiretap = route.wiretap();
    this.node = node;
  }

  @Override
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    return new Call<>(method, options);
  }

  @Override
  public ConnectivityState getState(boolean requestConnection) {
    return cluster.server(node).isPresent()
        ? ConnectivityState.READY
        : ConnectivityState.TRANSIENT_FAILURE;
  }

  @Override
  public ManagedChannel shutdown() {
    isShutdown = true;
    return this;
  }

  @Override
  public ManagedChannel shutdownNow() {
    List.copyOf(open).forEach(Call::lose);
    return shutdown();
  }

  @Override
  public boolean isShutdown() {
    return isShutdown;
  }

  @Override
  public boolean isTerminated() {
    return isShutdown && open.isEmpty();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return isTerminated();
  }

  @Override
  public String authority() {
    return node.toString();
  }

  /// On a direct route, each `UNAVAILABLE` is the response of a server.
  private Status broken(String reason) {
    return (route.isDirect() ? Status.CANCELLED : Status.UNAVAILABLE).withDescription(reason);
  }

  private boolean hasFaults() {
    return !route.isDirect() && !cluster.world().isHealed();
  }

  private boolean isRareFault() {
    return hasFaults() && random.nextInt(RARELY) == 0;
  }

  private long faultNanos(int logMin) {
    return random.nextLong(1L << random.nextInt(logMin, FAULT_LOG_MAX + 1));
  }

  /// One direction of a call.
  private final class Direction {
    private long lastArrival;

    /// The next message arrives so much later.
    void delay(long nanos) {
      lastArrival = Math.max(lastArrival, cluster.world().time().toNanos() + nanos);
    }

    void send(Runnable arrival) {
      delay(route.isDirect() ? 0 : random.nextLong(DELAY_NANOS_MAX));
      cluster.world().after(lastArrival - cluster.world().time().toNanos(), arrival);
    }
  }

  private final class Call<Q, R> extends ClientCall<Q, R> {
    private final MethodDescriptor<Q, R> method;
    private final CallOptions options;
    private final Direction up = new Direction();
    private final Direction down = new Direction();
    private final List<ClientStreamTracer> tracers = new ArrayList<>();
    private final ArrayDeque<Runnable> sent = new ArrayDeque<>();
    private final ArrayDeque<R> arrived = new ArrayDeque<>();
    private final Runnable lost = this::lose;
    private Listener<R> listener = new Listener<>() {};
    private Optional<SimulatedServer> server = Optional.empty();
    private Optional<InProcessServer.Call<Q>> served = Optional.empty();
    private Optional<Q> lastRequest = Optional.empty();

    /// Follows the messages that have arrived.
    private Optional<Runnable> close = Optional.empty();

    private String keyspace = "";
    private int requested;
    private boolean hasEnded;

    Call(MethodDescriptor<Q, R> method, CallOptions options) {
      this.method = method;
      this.options = options;
    }

    @Override
    public void start(Listener<R> responses, Metadata headers) {
      listener = responses;
      server = cluster.server(node).filter(_ -> !isShutdown);
      if (server.isEmpty()) {
        abort(broken("connection refused"));
        return;
      }
      wiretap.begins(headers);
      keyspace = Objects.requireNonNullElse(headers.get(Wiretap.KEYSPACE), "default");
      for (ClientStreamTracer.Factory factory : options.getStreamTracerFactories()) {
        tracers.add(
            factory.newClientStreamTracer(
                ClientStreamTracer.StreamInfo.newBuilder().build(), headers));
      }
      tracers.forEach(tracer -> tracer.streamCreated(Attributes.EMPTY, headers));
      open.add(this);
      SimulatedServer called = server.get();
      called.life().onExit(lost);
      toServer(() ->
          served =
              Optional.of(
                  called
                      .services()
                      .open(method, headers, cluster.attributes(route), new Answers())));
      scheduleEnd();
    }

    private void scheduleEnd() {
      Deadline deadline = options.getDeadline();
      if (deadline != null) {
        process.later(
            deadline.timeRemaining(TimeUnit.NANOSECONDS), () -> abort(Status.DEADLINE_EXCEEDED));
      }
      if (!method.getType().serverSendsOneMessage() && hasFaults()) {
        process.later(faultNanos(FAULT_LOG_MAX), lost);
      } else if (isRareFault()) {
        process.later(faultNanos(FAULT_LOG_MIN), lost);
      }
    }

    /// A node executes its tasks in any order, so each of them takes the oldest action.
    private void toServer(Runnable action) {
      sent.add(action);
      server.ifPresent(to -> up.send(() -> to.execute(() -> sent.remove().run())));
    }

    @Override
    public void sendMessage(Q request) {
      if (!hasEnded) {
        lastRequest = Optional.of(request);
        wiretap.sends(SimulatedClientProcess.endpoint(node), request);
        up.delay(isRareFault() ? faultNanos(FAULT_LOG_MIN) : 0);
        toServer(() -> served.orElseThrow().send(request));
      }
    }

    @Override
    public void halfClose() {
      if (!hasEnded) {
        toServer(() -> served.orElseThrow().halfClose());
      }
    }

    @Override
    public void request(int messages) {
      requested += messages;
      if (!arrived.isEmpty()) {
        process.later(0, this::deliver);
      }
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
      abort(Status.CANCELLED.withDescription(message).withCause(cause));
    }

    private void lose() {
      abort(broken("connection lost"));
    }

    /// The server may learn of it much later, and still gets what was sent before.
    private void abort(Status status) {
      if (!hasEnded) {
        end();
        up.delay(hasFaults() ? faultNanos(FAULT_LOG_MIN) : 0);
        toServer(() -> served.orElseThrow().cancel());
        process.later(0, () -> listener.onClose(status, new Metadata()));
      }
    }

    private void end() {
      hasEnded = true;
      open.remove(this);
      server.ifPresent(called -> called.life().removeExitListener(lost));
    }

    private void deliver() {
      while (!hasEnded && requested > 0 && !arrived.isEmpty()) {
        requested--;
        R response = arrived.remove();
        lastRequest.ifPresent(request -> wiretap.answered(request, response));
        listener.onMessage(response);
      }
      if (!hasEnded && arrived.isEmpty()) {
        close.ifPresent(Runnable::run);
      }
    }

    /// Is called by the server.
    private final class Answers extends Listener<R> {
      private void toClient(Runnable arrival) {
        down.send(() -> {
          if (!hasEnded) {
            arrival.run();
            deliver();
          }
        });
      }

      @Override
      public void onHeaders(Metadata headers) {
        toClient(() -> {
          if (!method.getType().serverSendsOneMessage()) {
            wiretap.served(keyspace, headers);
          }
          listener.onHeaders(headers);
        });
      }

      @Override
      public void onMessage(R response) {
        toClient(() -> arrived.add(response));
      }

      @Override
      public void onClose(Status status, Metadata trailers) {
        toClient(() -> close = Optional.of(() -> closed(status, trailers)));
      }

      private void closed(Status status, Metadata trailers) {
        end();
        if (status.isOk()) {
          wiretap.served(keyspace, trailers);
        }
        tracers.forEach(tracer -> tracer.inboundTrailers(trailers));
        listener.onClose(status, trailers);
      }
    }
  }
}

package io.quorate.simulator.server.inprocess;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.Drainable;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.LeaseKeepAliveRequest;
import io.quorate.api.etcd.WatchCreateRequest;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.client.WatchEvent;
import io.quorate.server.ServerCore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The services of a server without ports. All methods must be called on the thread of its node,
/// and replies arrive there.
public final class InProcessServer {
  private static final Metadata.Key<String> KEYSPACE = key("quorate-keyspace");
  private static final Metadata.Key<String> GROUP = key("quorate-keyspace-group");
  private static final Metadata.Key<String> HISTORY = key("quorate-keyspace-history");
  private static final Metadata.Key<String> SESSION = key("quorate-session");
  private static final long DEFAULT_GROUP = 2;
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private final Map<String, ServerMethodDefinition<?, ?>> methods = new TreeMap<>();

  /// @param readers executes reads that may need the disk
  public InProcessServer(ServerCore core, Executor readers) {
    core.services(readers)
        .forEach(service ->
            service
                .getMethods()
                .forEach(method ->
                    methods.put(method.getMethodDescriptor().getFullMethodName(), method)));
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  // ---- requests with one answer

  /// Sends a request. There is no reply if the process dies before.
  ///
  /// @param headers further metadata of the call, such as `quorate-session`
  /// @return cancels the call; then there is no reply
  public <A> Runnable call(
      Request<A> request, String keyspace, Map<String, String> headers, Consumer<Reply<A>> reply) {
    return call(request.message(), keyspace, headers, Attributes.EMPTY, reply);
  }

  /// Sends a request as the user whom the client's certificate names.
  public <A> void callAs(String user, Request<A> request, Consumer<Reply<A>> reply) {
    var _ = call(request.message(), "default", Map.of(), ServerCore.connectionOf(user), reply);
  }

  private <Q, R, A> Runnable call(
      Request.Message<Q, R, A> message,
      String keyspace,
      Map<String, String> headers,
      Attributes connection,
      Consumer<Reply<A>> reply) {
    ServerMethodDefinition<Object, R> definition = served(message.method());
    MethodDescriptor<Object, R> served = definition.getMethodDescriptor();
    Metadata metadata = new Metadata();
    metadata.put(KEYSPACE, keyspace);
    headers.forEach((name, value) -> metadata.put(key(name), value));
    UnaryCall<Object, R, A> call = new UnaryCall<>(served, connection, message.result(), reply);
    ServerCall.Listener<Object> listener =
        definition.getServerCallHandler().startCall(call, metadata);
    listener.onMessage(served.parseRequest(message.method().streamRequest(message.request())));
    listener.onHalfClose();
    return () -> {
      if (!call.hasEnded) {
        call.hasEnded = true;
        listener.onCancel();
      }
    };
  }

  @SuppressWarnings("unchecked") // they have the same name
  private <Q, A> ServerMethodDefinition<Q, A> served(MethodDescriptor<?, ?> method) {
    return (ServerMethodDefinition<Q, A>)
        Objects.requireNonNull(methods.get(method.getFullMethodName()));
  }

  private static final class UnaryCall<Q, R, A> extends ServerCall<Q, R> {
    private final MethodDescriptor<Q, R> method;
    private final Attributes connection;
    private final Function<R, A> result;
    private final Consumer<Reply<A>> reply;
    private @Nullable R answer;

    /// Whether it was answered or cancelled.
    private boolean hasEnded;

    UnaryCall(
        MethodDescriptor<Q, R> method,
        Attributes connection,
        Function<R, A> result,
        Consumer<Reply<A>> reply) {
      this.method = method;
      this.connection = connection;
      this.result = result;
      this.reply = reply;
    }

    @Override
    public Attributes getAttributes() {
      return connection;
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(R message) {
      answer = message;
    }

    @Override
    public void close(Status status, Metadata trailers) {
      if (hasEnded) {
        return;
      }
      hasEnded = true;
      String group = trailers.get(GROUP);
      String history = trailers.get(HISTORY);
      reply.accept(
          new Reply<>(
              status,
              Optional.ofNullable(answer).map(result),
              group == null ? DEFAULT_GROUP : Long.parseLong(group),
              history == null ? 0 : Long.parseLong(history),
              Optional.ofNullable(trailers.get(SESSION))));
    }

    @Override
    public boolean isCancelled() {
      return hasEnded;
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
      return method;
    }
  }

  // ---- streams

  /// A call with streams of requests and answers.
  public interface Stream<Q> {
    void send(Q request);

    /// The connection is lost.
    void cancel();
  }

  /// Begins a call. There is no end if the process dies before.
  public <Q, A> Stream<Q> stream(
      MethodDescriptor<Q, A> method, String keyspace, Consumer<A> next, Consumer<Status> end) {
    return stream(method, keyspace, 0, _ -> {}, next, end);
  }

  private <Q, A> Stream<Q> stream(
      MethodDescriptor<Q, A> method,
      String keyspace,
      long group,
      LongConsumer serving,
      Consumer<A> next,
      Consumer<Status> end) {
    ServerMethodDefinition<Object, Object> definition = served(method);
    MethodDescriptor<Object, Object> served = definition.getMethodDescriptor();
    Metadata headers = new Metadata();
    headers.put(KEYSPACE, keyspace);
    if (group != 0) {
      headers.put(GROUP, Long.toString(group));
    }
    ServerCall.Listener<Object> listener =
        definition
            .getServerCallHandler()
            .startCall(
                new StreamingCall<>(
                    served,
                    serving,
                    answer -> next.accept(method.parseResponse(encoded(served, answer))),
                    end),
                headers);
    listener.onReady();
    return new Stream<>() {
      @Override
      public void send(Q request) {
        listener.onMessage(served.parseRequest(method.streamRequest(request)));
      }

      @Override
      public void cancel() {
        listener.onCancel();
      }
    };
  }

  /// As gRPC sends it: some answers are encoded in parts.
  private static InputStream encoded(MethodDescriptor<?, Object> served, Object answer) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (InputStream in = served.streamResponse(answer)) {
      var _ = ((Drainable) in).drainTo(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new ByteArrayInputStream(bytes.toByteArray());
  }

  /// Watches all keys of a keyspace that may be dropped, as the Java client does.
  ///
  /// @param group the keyspace's group, if the client continues; 0 if it does not know it yet
  /// @param serving receives the group before the first answer
  /// @param end receives the name of the status code if the server ends the watch
  /// @return cancels the watch
  public Runnable watch(
      String keyspace,
      long group,
      long from,
      LongConsumer serving,
      Consumer<List<WatchEvent>> events,
      Consumer<String> end) {
    Stream<WatchRequest> stream =
        stream(
            WatchGrpc.getWatchMethod(),
            keyspace,
            group,
            serving,
            response -> {
              if (response.getCanceled()) {
                end.accept(Status.Code.ABORTED.name());
              } else {
                events.accept(response.getEventsList().stream().map(WatchEvent::of).toList());
              }
            },
            status -> end.accept(status.getCode().name()));
    stream.send(watchAll(from));
    return stream::cancel;
  }

  private static WatchRequest watchAll(long from) {
    return WatchRequest.newBuilder()
        .setCreateRequest(
            WatchCreateRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).setStartRevision(from))
        .build();
  }

  /// Renews a lease once.
  ///
  /// @param renewed receives the new time to live; zero if the lease has ended
  public void renewLease(String keyspace, long lease, Consumer<Duration> renewed) {
    stream(
            LeaseGrpc.getLeaseKeepAliveMethod(),
            keyspace,
            answer -> renewed.accept(Duration.ofSeconds(answer.getTTL())),
            _ -> {})
        .send(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
  }

  private static final class StreamingCall<Q> extends ServerCall<Q, Object> {
    private final MethodDescriptor<Q, Object> method;
    private final LongConsumer serving;
    private final Consumer<Object> next;
    private final Consumer<Status> end;

    StreamingCall(
        MethodDescriptor<Q, Object> method,
        LongConsumer serving,
        Consumer<Object> next,
        Consumer<Status> end) {
      this.method = method;
      this.serving = serving;
      this.next = next;
      this.end = end;
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {
      String group = headers.get(GROUP);
      if (group != null) {
        serving.accept(Long.parseLong(group));
      }
    }

    @Override
    public void sendMessage(Object message) {
      next.accept(message);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      end.accept(status);
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public MethodDescriptor<Q, Object> getMethodDescriptor() {
      return method;
    }
  }
}

package io.quorate.simulator.server.inprocess;

import io.grpc.Attributes;
import io.grpc.ClientCall;
import io.grpc.Drainable;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.quorate.server.ServerCore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/// The services of a server without ports. All methods must be called on the thread of its node,
/// and replies arrive there. There are none after the process has died.
public final class InProcessServer {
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

  /// The client's side of a call.
  public interface Call<Q> {
    void send(Q request);

    void halfClose();

    /// There are no more answers.
    void cancel();
  }

  /// Begins a call.
  public <Q, R> Call<Q> open(
      MethodDescriptor<Q, R> method, Metadata headers, ClientCall.Listener<R> answers) {
    return open(method, headers, Attributes.EMPTY, answers);
  }

  /// Begins a call on a connection that may have the certificate of a user.
  @SuppressWarnings("unchecked") // the methods have the same name
  public <Q, R> Call<Q> open(
      MethodDescriptor<Q, R> method,
      Metadata headers,
      Attributes connection,
      ClientCall.Listener<R> answers) {
    var definition =
        (ServerMethodDefinition<Object, Object>)
            Objects.requireNonNull(methods.get(method.getFullMethodName()));
    var call = new ServedCall<>(method, definition.getMethodDescriptor(), connection, answers);
    call.listener = definition.getServerCallHandler().startCall(call, headers);
    if (!method.getType().serverSendsOneMessage()) {
      call.listener.onReady();
    }
    return call;
  }

  /// The server has descriptors of its own, whose messages may be of other classes.
  private static final class ServedCall<Q, R> extends ServerCall<Object, Object>
      implements Call<Q> {
    private final MethodDescriptor<Q, R> method;
    private final MethodDescriptor<Object, Object> served;
    private final Attributes connection;
    private final ClientCall.Listener<R> answers;
    private Listener<Object> listener = new Listener<>() {};

    /// Whether it was closed or cancelled.
    private boolean hasEnded;

    ServedCall(
        MethodDescriptor<Q, R> method,
        MethodDescriptor<Object, Object> served,
        Attributes connection,
        ClientCall.Listener<R> answers) {
      this.method = method;
      this.served = served;
      this.connection = connection;
      this.answers = answers;
    }

    @Override
    public void send(Q request) {
      if (!hasEnded) {
        listener.onMessage(served.parseRequest(method.streamRequest(request)));
      }
    }

    @Override
    public void halfClose() {
      if (!hasEnded) {
        listener.onHalfClose();
      }
    }

    @Override
    public void cancel() {
      if (!hasEnded) {
        hasEnded = true;
        listener.onCancel();
      }
    }

    @Override
    public Attributes getAttributes() {
      return connection;
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {
      if (!hasEnded) {
        answers.onHeaders(headers);
      }
    }

    /// As gRPC sends it: some answers are encoded in parts.
    @Override
    public void sendMessage(Object message) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      try (InputStream in = served.streamResponse(message)) {
        var _ = ((Drainable) in).drainTo(bytes);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      if (!hasEnded) {
        answers.onMessage(method.parseResponse(new ByteArrayInputStream(bytes.toByteArray())));
      }
    }

    @Override
    public void close(Status status, Metadata trailers) {
      if (!hasEnded) {
        hasEnded = true;
        answers.onClose(status, trailers);
      }
    }

    @Override
    public boolean isCancelled() {
      return hasEnded;
    }

    @Override
    public MethodDescriptor<Object, Object> getMethodDescriptor() {
      return served;
    }
  }
}

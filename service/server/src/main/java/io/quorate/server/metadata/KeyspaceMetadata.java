package io.quorate.server.metadata;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.quorate.bytes.ControlCharacters;
import java.util.OptionalLong;

/// Selects the keyspace of a gRPC call by a metadata entry, which every etcd client can send. The
/// headers of a stream's answers name its group, and its history if the client asks for that
/// ([StreamGroup]).
public final class KeyspaceMetadata implements ServerInterceptor {
  private static final Metadata.Key<String> NAME =
      Metadata.Key.of(KeyspaceSelector.NAME, Metadata.ASCII_STRING_MARSHALLER);
  static final Metadata.Key<String> GROUP =
      Metadata.Key.of("quorate-keyspace-group", Metadata.ASCII_STRING_MARSHALLER);

  /// Without a number, it asks for the entry in the headers of the answers.
  private static final Metadata.Key<String> HISTORY =
      Metadata.Key.of("quorate-keyspace-history", Metadata.ASCII_STRING_MARSHALLER);

  private static final String ASKS = "name";

  public KeyspaceMetadata() {}

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    String name = headers.get(NAME);
    boolean isUnary = call.getMethodDescriptor().getType() == MethodType.UNARY;
    if (name == null && (isUnary || !headers.containsKey(HISTORY))) {
      return next.startCall(call, headers);
    }
    Context context = name == null ? Context.current() : KeyspaceSelector.context(name);
    if (isUnary) {
      return Contexts.interceptCall(context, call, headers, next);
    }
    try {
      NamingCall<Q, A> naming = new NamingCall<>(call);
      StreamGroup group =
          new StreamGroup(
              number(GROUP, headers).orElse(0),
              number -> naming.group = number,
              ASKS.equals(headers.get(HISTORY)) ? OptionalLong.of(0) : number(HISTORY, headers),
              number -> naming.history = number);
      return Contexts.interceptCall(
          context.withValue(StreamGroup.KEY, group), naming, headers, next);
    } catch (IllegalArgumentException e) {
      call.close(Status.INVALID_ARGUMENT.withDescription(e.getMessage()), new Metadata());
      return new ServerCall.Listener<>() {};
    }
  }

  /// @throws IllegalArgumentException if the entry is not a number
  private static OptionalLong number(Metadata.Key<String> key, Metadata headers) {
    String text = headers.get(key);
    if (text == null) {
      return OptionalLong.empty();
    }
    try {
      return OptionalLong.of(Long.parseUnsignedLong(text));
    } catch (NumberFormatException _) {
      throw new IllegalArgumentException(
          "quorate: %s is '%s', but must be a number from an earlier answer"
              .formatted(key.name(), ControlCharacters.escape(text)));
    }
  }

  /// Adds the entries to the headers, which are sent with the first answer.
  private static final class NamingCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private volatile long group;
    private volatile long history;

    NamingCall(ServerCall<Q, A> call) {
      super(call);
    }

    @Override
    public void sendHeaders(Metadata headers) {
      put(GROUP, group, headers);
      put(HISTORY, history, headers);
      super.sendHeaders(headers);
    }

    private static void put(Metadata.Key<String> key, long number, Metadata headers) {
      if (number != 0) {
        headers.put(key, Long.toUnsignedString(number));
      }
    }
  }
}

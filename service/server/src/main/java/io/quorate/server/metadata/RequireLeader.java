package io.quorate.server.metadata;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.quorate.server.rpc.Errors;
import java.util.function.Predicate;

/// Rejects a call immediately if no leader of its keyspace is known and the client requires one
/// (metadata `hasleader: true`).
///
/// Streams are rejected, and end ([OpenStreams#loseLeader]), only when there has been no leader for
/// a while. etcd's clients reconnect a watcher as soon as its member fails, often during the
/// election, and give it up if that stream is rejected.
public final class RequireLeader implements ServerInterceptor {
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private static final Context.Key<Boolean> REQUIRED =
      Context.keyWithDefault("requires-leader", false);

  private final Predicate<String> leaderIsKnown;
  private final Predicate<String> leaderWasKnownRecently;

  /// Both get the name of a keyspace.
  public RequireLeader(Predicate<String> leaderIsKnown, Predicate<String> leaderWasKnownRecently) {
    this.leaderIsKnown = leaderIsKnown;
    this.leaderWasKnownRecently = leaderWasKnownRecently;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (!"true".equals(headers.get(HAS_LEADER))) {
      return next.startCall(call, headers);
    }
    boolean isUnary = call.getMethodDescriptor().getType() == MethodType.UNARY;
    String keyspace = KeyspaceSelector.selected();
    if (!leaderIsKnown.test(keyspace) && (isUnary || !leaderWasKnownRecently.test(keyspace))) {
      call.close(Errors.NO_LEADER, new Metadata());
      return new ServerCall.Listener<>() {};
    }
    return Contexts.interceptCall(Context.current().withValue(REQUIRED, true), call, headers, next);
  }

  /// Whether the client of the current call requires a leader.
  public static boolean isRequired() {
    return REQUIRED.get();
  }

  /// A context in which [#isRequired] has this value.
  public static Context context(Context outer, boolean isRequired) {
    return outer.withValue(REQUIRED, isRequired);
  }
}

package io.quorate.server.tenant;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.api.activity.ActivityRequest;
import io.quorate.api.etcd.AuthenticateRequest;
import io.quorate.api.keyspace.PlacementRequest;
import io.quorate.api.transaction.CommitRequest;
import io.quorate.api.transaction.Part;
import io.quorate.api.transaction.ReadAgainRequest;
import io.quorate.grpc.CallConnection;
import io.quorate.server.auth.Credentials;
import io.quorate.server.guard.AccessGuard;
import io.quorate.server.metadata.CallScope;
import io.quorate.server.metadata.CredentialsMetadata;
import io.quorate.server.metadata.KeyspaceSelector;
import io.quorate.server.rpc.ApiMethod;
import io.quorate.server.rpc.DeferredRequests;
import io.quorate.server.rpc.Errors;
import io.quorate.server.rpc.OpenCall;
import io.quorate.server.rpc.StreamMethod;
import io.quorate.server.rpc.UnaryMethod;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Keeps the calls of one method within their [CallScope]. It runs before a call is forwarded, so a
/// refused call never reaches another keyspace. An allowed call still needs the rights of its user.
public final class Boundary {
  private final String methodName;
  private final MethodReach reach;
  private final Bindings bindings;

  private Boundary(MethodDescriptor<?, ?> method, Bindings bindings) {
    this.methodName = method.getFullMethodName();
    this.reach = MethodReach.of(method).orElse(MethodReach.CLUSTER);
    this.bindings = bindings;
  }

  public static ApiMethod around(ApiMethod method, Bindings bindings) {
    Boundary boundary = new Boundary(method.method(), bindings);
    return switch (method) {
      case UnaryMethod<?, ?> unary -> boundary.confine(unary);
      case StreamMethod<?, ?> stream -> boundary.confine(stream);
    };
  }

  private <Q, A> UnaryMethod<Q, A> confine(UnaryMethod<Q, A> unary) {
    return new UnaryMethod<>(
        unary.method(),
        (request, reply) -> {
          CallScope scope = CallScope.current();
          // A login may still carry the token of another user.
          if (!scope.isConfined() || request instanceof AuthenticateRequest) {
            unary.handler().accept(request, reply);
            return;
          }
          CallConnection.KEY.get().assignTo(scope.keyspace());
          refusal(scope)
              .or(() ->
                  keyspacesIn(request).flatMap(name -> scope.refusal(name).stream()).findFirst())
              .ifPresentOrElse(
                  error -> refuse(scope, error, reply),
                  () -> unary.handler().accept(narrowed(request, scope), reply));
        });
  }

  private <Q, A> StreamMethod<Q, A> confine(StreamMethod<Q, A> stream) {
    return new StreamMethod<>(
        stream.method(),
        client -> {
          CallScope scope = CallScope.current();
          if (!scope.isConfined()) {
            return stream.call().apply(client);
          }
          CallConnection.KEY.get().assignTo(scope.keyspace());
          Optional<Status> refusal = refusal(scope);
          if (refusal.isEmpty()) {
            return stream.call().apply(client);
          }
          refuse(scope, refusal.get(), client::fail);
          return new DeferredRequests<>();
        },
        stream.message());
  }

  private Optional<Status> refusal(CallScope scope) {
    return reach.allows(scope)
        ? scope.refusal(KeyspaceSelector.selected())
        : Optional.of(scope.beyondKeyspace(methodName));
  }

  /// Clients do not retry a denied call, so a binding is read linearizably before it denies one.
  private void refuse(CallScope scope, Status error, OpenCall call) {
    OpenCall refused = status -> call.fail(Errors.withoutEffect(status));
    if (scope.binding().isEmpty()) {
      refused.fail(error);
      return;
    }
    Credentials credentials = CredentialsMetadata.current();
    bindings
        .users()
        .refresh(outcome ->
            refused.continueRead(
                outcome,
                _ ->
                    refused.fail(
                        bindings.of(credentials).equals(scope.binding())
                            ? error
                            : AccessGuard.BINDING_CHANGED)));
  }

  /// The keyspaces that a request names in its fields.
  private static Stream<String> keyspacesIn(Object request) {
    return switch (request) {
      case CommitRequest commit -> commit.getPartsList().stream().map(Part::getKeyspace);
      case ReadAgainRequest again -> again.getPartsList().stream().map(Part::getKeyspace);
      case PlacementRequest placement when !placement.getKeyspace().isEmpty() ->
          Stream.of(placement.getKeyspace());
      case ActivityRequest activity when !activity.getKeyspace().isEmpty() ->
          Stream.of(activity.getKeyspace());
      default -> Stream.empty();
    };
  }

  /// Fills in the fields that would mean any group, or all keyspaces.
  @SuppressWarnings("unchecked") // each case returns its own type
  private static <Q> Q narrowed(Q request, CallScope scope) {
    Object narrowed =
        switch (request) {
          case CommitRequest commit ->
              commit.toBuilder()
                  .clearParts()
                  .addAllParts(withGroup(commit.getPartsList(), scope))
                  .build();
          case ReadAgainRequest again ->
              again.toBuilder()
                  .clearParts()
                  .addAllParts(withGroup(again.getPartsList(), scope))
                  .build();
          case PlacementRequest placement ->
              placement.toBuilder().setKeyspace(scope.keyspace()).build();
          default -> request;
        };
    return (Q) narrowed;
  }

  private static List<Part> withGroup(List<Part> parts, CallScope scope) {
    return parts.stream()
        .map(part -> part.toBuilder().setGroup(scope.group(part.getGroup())).build())
        .toList();
  }
}

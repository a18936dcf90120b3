package io.quorate.server.tenant;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.quorate.server.auth.AuthState;
import io.quorate.server.auth.AuthStore;
import io.quorate.server.auth.Authorization;
import io.quorate.server.auth.Credentials;
import io.quorate.server.auth.KeyspaceBinding;
import io.quorate.server.auth.Logins;
import io.quorate.server.metadata.CallScope;
import io.quorate.server.metadata.CredentialsMetadata;
import java.util.Optional;

/// Adds the caller's binding to the [CallScope]. It uses the users that this member knows, so no
/// call waits here; the access guard refuses a call whose binding turns out to be old.
public record Bindings(AuthStore users, Logins logins) implements ServerInterceptor {
  /// An expired token still has its binding, since it may renew leases.
  Optional<KeyspaceBinding> of(Credentials credentials) {
    Authorization known = users.latest();
    if (!known.hasBindings()) {
      return Optional.empty();
    }
    AuthState state = known.state();
    return logins
        .caller(credentials, state)
        .or(() -> logins.renewer(credentials, state))
        .flatMap(caller -> state.binding(caller.user()));
  }

  /// The current context, with the binding of its credentials.
  public Context context() {
    Optional<KeyspaceBinding> binding = of(CredentialsMetadata.current());
    return binding.isEmpty()
        ? Context.current()
        : new CallScope(CallScope.current().address(), binding).context(Context.current());
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    return users.latest().hasBindings()
        ? Contexts.interceptCall(context(), call, headers, next)
        : next.startCall(call, headers);
  }
}

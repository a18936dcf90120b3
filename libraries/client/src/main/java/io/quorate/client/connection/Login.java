package io.quorate.client.connection;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthenticateRequest;
import io.quorate.api.etcd.AuthenticateResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Adds the token of a user to the requests of a connection.
public final class Login implements ClientInterceptor {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  /// Longer than a busy server needs to check a password.
  private static final long TIMEOUT_SECONDS = 10;

  /// What a server has given to a user. Compared by identity.
  public static final class Token {
    private final String text; // empty if the server has authentication disabled

    private Token(String text) {
      this.text = text;
    }

    void addTo(Metadata headers) {
      headers.discardAll(TOKEN);
      if (!text.isEmpty()) {
        headers.put(TOKEN, text);
      }
    }
  }

  /// Recognizes the errors of a server that concern the login.
  ///
  /// @param isDisabled whether the server has authentication disabled
  /// @param refusesToken whether the server does not accept the token of a call
  /// @param refusesWatchToken the same, for the reason with which the server cancels a watch
  public record Errors(
      Predicate<Status> isDisabled,
      Predicate<Status> refusesToken,
      Predicate<String> refusesWatchToken) {}

  private final String user;
  private final String password;
  private final Errors errors;

  /// Any node of a cluster accepts the token that another one has given.
  private final AtomicReference<@Nullable Token> shared;

  private @Nullable CompletableFuture<Token> pending; // guarded by this object's lock

  /// @param shared the same for all connections to a cluster
  public Login(
      String user, String password, Errors errors, AtomicReference<@Nullable Token> shared) {
    this.user = user;
    this.password = password;
    this.errors = errors;
    this.shared = shared;
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel connection) {
    return new AuthenticatedCall<>(
        refused -> token(connection, refused),
        () -> connection.newCall(method, options),
        errors,
        options.getDeadline());
  }

  /// The present token, or another one if a server has refused that.
  ///
  /// @return fails with a [io.grpc.StatusRuntimeException]
  private CompletableFuture<Token> token(Channel connection, @Nullable Token refused) {
    Token known = shared.get();
    if (known != null && known != refused) {
      return CompletableFuture.completedFuture(known);
    }
    CompletableFuture<Token> login = new CompletableFuture<>();
    synchronized (this) {
      if (pending != null) {
        return pending;
      }
      pending = login;
    }
    try {
      authenticate(connection, login);
    } catch (RuntimeException | Error e) { // no thread can be started
      end();
      login.completeExceptionally(Status.fromThrowable(e).asRuntimeException());
    }
    return login;
  }

  private void authenticate(Channel connection, CompletableFuture<Token> login) {
    ClientCalls.asyncUnaryCall(
        connection.newCall(
            AuthGrpc.getAuthenticateMethod(),
            CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)),
        AuthenticateRequest.newBuilder().setName(user).setPassword(password).build(),
        new StreamObserver<AuthenticateResponse>() {
          private String text = "";

          @Override
          public void onNext(AuthenticateResponse response) {
            text = response.getToken();
          }

          @Override
          public void onError(Throwable error) {
            Status status = Status.fromThrowable(error);
            if (errors.isDisabled().test(status)) {
              onCompleted();
            } else {
              end();
              login.completeExceptionally(status.asRuntimeException());
            }
          }

          @Override
          public void onCompleted() {
            Token token = new Token(text);
            shared.set(token);
            end();
            login.complete(token);
          }
        });
  }

  private synchronized void end() {
    pending = null;
  }
}

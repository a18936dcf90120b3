package io.quorate.client;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.AuthenticateRequest;
import io.quorate.api.etcd.AuthenticateResponse;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.PutRequest;
import io.quorate.api.etcd.PutResponse;
import io.quorate.api.etcd.WatchGrpc;
import io.quorate.api.etcd.WatchRequest;
import io.quorate.api.etcd.WatchResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A node with one user. It accepts only the token that it has given last.
final class FakeAuthNode implements AutoCloseable {
  /// What versions of etcd answer to a watcher whose token has expired.
  enum WatchRefusal {
    BY_TOKEN("etcdserver: invalid auth token"),
    WITH_CODE("rpc error: code = Unauthenticated desc = etcdserver: invalid auth token"),
    BY_PERMISSION("etcdserver: permission denied");

    private final String reason;

    WatchRefusal(String reason) {
      this.reason = reason;
    }
  }

  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private static final Context.Key<Boolean> PERMITTED = Context.key("permitted");

  private final Credentials user;
  private final Server server;
  private boolean enabled = true;
  private boolean refusesAll;
  private int logins;
  private int puts;
  private @Nullable String valid;
  private Status refusal = Status.UNAUTHENTICATED;
  private WatchRefusal watchRefusal = WatchRefusal.BY_TOKEN;

  FakeAuthNode(Credentials user) throws IOException {
    this.user = user;
    this.server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .directExecutor()
            .addService(new Auth())
            .addService(ServerInterceptors.intercept(new Keys(), new Check()))
            .addService(ServerInterceptors.intercept(new Watches(), new Check()))
            .build()
            .start();
  }

  Endpoint endpoint() {
    return new Endpoint("127.0.0.1", server.getPort());
  }

  synchronized int logins() {
    return logins;
  }

  /// How many puts were executed.
  synchronized int puts() {
    return puts;
  }

  synchronized void disable() {
    enabled = false;
  }

  synchronized void expireTokens(Status status) {
    valid = "another";
    refusal = status;
  }

  synchronized void expireTokens(WatchRefusal reason) {
    valid = "another";
    watchRefusal = reason;
  }

  synchronized void refuseAll(Status status) {
    refusesAll = true;
    refusal = status;
  }

  private synchronized boolean isPermitted(@Nullable String token) {
    return enabled ? !refusesAll && token != null && token.equals(valid) : token == null;
  }

  private synchronized Optional<String> login(AuthenticateRequest request) {
    logins++;
    if (!new Credentials(request.getName(), request.getPassword()).equals(user)) {
      return Optional.empty();
    }
    valid = "token " + logins;
    return Optional.of(valid);
  }

  @Override
  public void close() {
    server.shutdownNow();
  }

  private final class Auth extends AuthGrpc.AuthImplBase {
    @Override
    public void authenticate(
        AuthenticateRequest request, StreamObserver<AuthenticateResponse> client) {
      if (!enabled) {
        client.onError(
            Status.FAILED_PRECONDITION
                .withDescription("etcdserver: authentication is not enabled")
                .asRuntimeException());
        return;
      }
      login(request)
          .ifPresentOrElse(
              token -> {
                client.onNext(AuthenticateResponse.newBuilder().setToken(token).build());
                client.onCompleted();
              },
              () ->
                  client.onError(
                      Status.INVALID_ARGUMENT
                          .withDescription(
                              "etcdserver: authentication failed, invalid user ID or password")
                          .asRuntimeException()));
    }
  }

  private final class Keys extends KVGrpc.KVImplBase {
    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> client) {
      synchronized (FakeAuthNode.this) {
        if (!PERMITTED.get()) {
          client.onError(refusal.asRuntimeException());
          return;
        }
        puts++;
      }
      client.onNext(PutResponse.getDefaultInstance());
      client.onCompleted();
    }
  }

  private final class Watches extends WatchGrpc.WatchImplBase {
    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> client) {
      boolean permitted = PERMITTED.get();
      return new StreamObserver<>() {
        @Override
        public void onNext(WatchRequest request) {
          WatchResponse.Builder response = WatchResponse.newBuilder().setCreated(true);
          if (!permitted) {
            response.setCanceled(true).setWatchId(-1).setCancelReason(watchRefusal.reason);
          }
          client.onNext(response.build());
        }

        @Override
        public void onError(Throwable error) {}

        @Override
        public void onCompleted() {}
      };
    }
  }

  private final class Check implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      boolean permitted = isPermitted(headers.get(TOKEN));
      return Contexts.interceptCall(
          Context.current().withValue(PERMITTED, permitted), call, headers, next);
    }
  }
}

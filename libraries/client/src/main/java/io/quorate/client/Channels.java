package io.quorate.client;

import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Makes connections: without gRPC's retries, which would send a request twice, without proxies,
/// and with responses handled on the event loop.
///
/// gRPC resolves a host name whenever it connects, so a server may move. An unknown host is treated
/// like a server that cannot be reached. Java caches addresses for 30 seconds, unless
/// `networkaddress.cache.ttl` is set.
final class Channels {
  /// A fixed window. Without one gRPC estimates the best size with a ping for nearly every
  /// response, which costs time at the client and at the server.
  private static final int WINDOW_BYTES = 1 << 20;

  /// A connection is lost if the server does not answer a ping. A ping is sent if a request is open
  /// and nothing has arrived for this time. Shorter times are not possible with gRPC, and etcd
  /// accepts a ping in five seconds.
  private static final Duration PING_AFTER = Duration.ofSeconds(10);

  private static final Duration PING_TIMEOUT = Duration.ofSeconds(5);

  private static final Metadata.Key<String> KEYSPACE =
      Metadata.Key.of("quorate-keyspace", Metadata.ASCII_STRING_MARSHALLER);

  static final Metadata.Key<String> KEYSPACE_GROUP =
      Metadata.Key.of("quorate-keyspace-group", Metadata.ASCII_STRING_MARSHALLER);

  /// In the headers of a read it asks for the entry in the trailers, and in those of a watch for
  /// the entry in the headers of the answers.
  static final Metadata.Key<String> KEYSPACE_HISTORY =
      Metadata.Key.of("quorate-keyspace-history", Metadata.ASCII_STRING_MARSHALLER);

  static final String ASK_FOR_HISTORY = "name";

  private Channels() {}

  /// @throws EtcdException if the client's certificate cannot be used
  static NettyChannelBuilder to(Endpoint endpoint) {
    Libraries.prepare();
    NettyChannelBuilder channel =
        NettyChannelBuilder.forTarget(endpoint.target())
            .disableServiceConfigLookUp()
            .disableRetry()
            .flowControlWindow(WINDOW_BYTES)
            .keepAliveTime(PING_AFTER.toSeconds(), TimeUnit.SECONDS)
            .keepAliveTimeout(PING_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
            .directExecutor()
            .proxyDetector(address -> null)
            .maxInboundMessageSize(Integer.MAX_VALUE);
    CommandThread.configure(channel);
    if (endpoint.tls().isEmpty()) {
      return channel.usePlaintext();
    }
    try {
      return channel.sslContext(endpoint.tls().get().dialer());
    } catch (SSLException e) {
      throw new EtcdException(endpoint, new Failure("UNAVAILABLE", String.valueOf(e.getMessage())));
    }
  }

  /// A connection to each endpoint. They share the tokens of users.
  ///
  /// @throws EtcdException as [#to]
  static List<ManagedChannel> toAll(
      List<Endpoint> endpoints, UnaryOperator<NettyChannelBuilder> options) {
    List<ManagedChannel> channels = new ArrayList<>();
    AtomicReference<Login.@Nullable Token> token = new AtomicReference<>();
    try {
      for (Endpoint endpoint : endpoints) {
        NettyChannelBuilder channel = options.apply(to(endpoint));
        endpoint.credentials().ifPresent(user -> channel.intercept(new Login(user, token)));
        channels.add(channel.intercept(endpoint.interceptors()).build());
      }
      return List.copyOf(channels);
    } catch (RuntimeException e) {
      channels.forEach(ManagedChannel::shutdownNow);
      throw e;
    }
  }

  /// The same connection, with the name of a keyspace in the headers of every request.
  static Channel inKeyspace(ManagedChannel channel, String name) {
    Metadata headers = new Metadata();
    headers.put(KEYSPACE, name);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /// As [#inKeyspace], for reads whose trailers also name the history of the keyspace.
  static Channel withHistory(ManagedChannel channel, String name) {
    return ClientInterceptors.intercept(inKeyspace(channel, name), askForHistory());
  }

  /// Has the trailers of reads name the [history][#keyspaceHistory] of the keyspace.
  static ClientInterceptor askForHistory() {
    Metadata headers = new Metadata();
    headers.put(KEYSPACE_HISTORY, ASK_FOR_HISTORY);
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  /// The history of the keyspace, from a response's headers or trailers; 0 if the server does not
  /// name it.
  static long keyspaceHistory(Metadata trailers) {
    String history = trailers.get(KEYSPACE_HISTORY);
    return history == null ? 0 : Long.parseLong(history);
  }

  /// The group of the keyspace, from a response's headers or trailers; 0 if the server does not
  /// name it.
  static long keyspaceGroup(Metadata trailers) {
    String group = trailers.get(KEYSPACE_GROUP);
    return group == null ? 0 : Long.parseUnsignedLong(group);
  }

  /// Waits until requests can be sent to a node. Otherwise the deadline of a request would include
  /// the time to connect.
  ///
  /// @throws io.grpc.StatusRuntimeException if that takes longer
  static void awaitConnection(Environment environment, ManagedChannel channel, Duration atMost) {
    long end = environment.nanoTime() + atMost.toNanos();
    ConnectivityState state = channel.getState(true);
    while (state != ConnectivityState.READY && state != ConnectivityState.TRANSIENT_FAILURE) {
      CompletableFuture<Void> changed = new CompletableFuture<>();
      channel.notifyWhenStateChanged(state, () -> changed.complete(null));
      try {
        if (!environment.await(changed, end - environment.nanoTime())) {
          throw Status.UNAVAILABLE
              .withDescription("no connection within " + Failure.seconds(atMost))
              .asRuntimeException();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw Status.CANCELLED.withCause(e).asRuntimeException();
      }
      state = channel.getState(true);
    }
  }

  /// Ends the back-off of a lost connection, so that the next request connects again. gRPC would
  /// wait for seconds, later for minutes.
  static void reconnect(ManagedChannel channel) {
    if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      channel.resetConnectBackoff();
    }
  }
}

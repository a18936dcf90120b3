package io.quorate.client.connection;

import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Makes connections: without gRPC's retries, which would send a request twice, without proxies,
/// and with responses handled on the event loop.
///
/// gRPC resolves a host name whenever it connects, so a server may move. An unknown host is treated
/// like a server that cannot be reached. Java caches addresses for 30 seconds, unless
/// `networkaddress.cache.ttl` is set.
public final class Channels {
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

  public static final Metadata.Key<String> KEYSPACE_GROUP =
      Metadata.Key.of("quorate-keyspace-group", Metadata.ASCII_STRING_MARSHALLER);

  /// In the headers of a read it asks for the entry in the trailers, and in those of a watch for
  /// the entry in the headers of the answers.
  public static final Metadata.Key<String> KEYSPACE_HISTORY =
      Metadata.Key.of("quorate-keyspace-history", Metadata.ASCII_STRING_MARSHALLER);

  /// With `true`, a node without a leader refuses the call.
  public static final Metadata.Key<String> REQUIRES_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  public static final String ASK_FOR_HISTORY = "name";

  private Channels() {}

  /// The caller chooses TLS or plain text.
  public static NettyChannelBuilder to(String target) {
    Libraries.prepare();
    NettyChannelBuilder channel =
        NettyChannelBuilder.forTarget(target)
            .disableServiceConfigLookUp()
            .disableRetry()
            .flowControlWindow(WINDOW_BYTES)
            .keepAliveTime(PING_AFTER.toSeconds(), TimeUnit.SECONDS)
            .keepAliveTimeout(PING_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
            .directExecutor()
            .proxyDetector(address -> null)
            .maxInboundMessageSize(Integer.MAX_VALUE);
    CommandThread.configure(channel);
    return channel;
  }

  /// The same connection, with the name of a keyspace in the headers of every request.
  public static Channel inKeyspace(Channel channel, String name) {
    Metadata headers = new Metadata();
    headers.put(KEYSPACE, name);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /// Adds [#REQUIRES_LEADER] to each call.
  public static ClientInterceptor requireLeader() {
    Metadata headers = new Metadata();
    headers.put(REQUIRES_LEADER, "true");
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  /// Has the trailers of reads name the [history][#keyspaceHistory] of the keyspace.
  public static ClientInterceptor askForHistory() {
    Metadata headers = new Metadata();
    headers.put(KEYSPACE_HISTORY, ASK_FOR_HISTORY);
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  /// The history of the keyspace, from a response's headers or trailers; 0 if the server does not
  /// name it.
  public static long keyspaceHistory(Metadata trailers) {
    String history = trailers.get(KEYSPACE_HISTORY);
    return history == null ? 0 : Long.parseLong(history);
  }

  /// The group of the keyspace, from a response's headers or trailers; 0 if the server does not
  /// name it.
  public static long keyspaceGroup(Metadata trailers) {
    String group = trailers.get(KEYSPACE_GROUP);
    return group == null ? 0 : Long.parseUnsignedLong(group);
  }

  /// Ends the back-off of a lost connection, so that the next request connects again. gRPC would
  /// wait for seconds, later for minutes.
  public static void reconnect(ManagedChannel channel) {
    if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      channel.resetConnectBackoff();
    }
  }
}

package io.quorate.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.quorate.bytes.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The accepted connections: a limited number in their handshake, and one for each admitted node.
final class PeerAcceptor {
  private final ConnectionContext endpoint;
  private final LongConsumer present;
  private final LongFunction<List<HostPort>> addresses;
  private final Set<Channel> greeting = new LinkedHashSet<>();
  private final Map<Long, Channel> admitted = new HashMap<>();
  private final List<Channel> listening = new ArrayList<>();
  private LongFunction<Bytes> answers = node -> Bytes.EMPTY;
  private JoinHandler joins = (request, hasCertificate) -> Bytes.EMPTY;
  private Function<String, Bytes> pages = path -> Bytes.EMPTY;

  /// @param present called with the id of each admitted node
  /// @param addresses the addresses at which a node is dialed; empty if it is not dialed
  PeerAcceptor(
      ConnectionContext endpoint, LongConsumer present, LongFunction<List<HostPort>> addresses) {
    this.endpoint = endpoint;
    this.present = present;
    this.addresses = addresses;
  }

  void answerInquiries(LongFunction<Bytes> by) {
    answers = by;
  }

  Bytes answerTo(long node) {
    return answers.apply(node);
  }

  void answerJoinRequests(JoinHandler by) {
    joins = by;
  }

  JoinHandler joins() {
    return joins;
  }

  void answerPageRequests(Function<String, Bytes> by) {
    pages = by;
  }

  Bytes page(String path) {
    return pages.apply(path);
  }

  List<HostPort> addresses(long node) {
    return addresses.apply(node);
  }

  /// Listens and returns the port.
  ///
  /// @param tls whether connections have to begin with a TLS handshake
  int bind(String host, int port, boolean tls) {
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(endpoint.loop().eventLoopGroup())
            .channel(endpoint.loop().serverChannelType())
            .option(ChannelOption.SO_REUSEADDR, true)
            .handler(new FailedAccepts(endpoint.log()))
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    accept(channel, tls);
                  }
                });
    // These calls run on the loop, so registering and binding are complete when they return.
    ChannelFuture registered = bootstrap.register();
    Channel channel = registered.channel();
    ChannelFuture bound =
        registered.isSuccess() ? channel.bind(new InetSocketAddress(host, port)) : registered;
    if (!bound.isSuccess()) {
      ConnectionContext.close(channel);
      throw cannotListen(host, port, bound.cause());
    }
    listening.add(channel);
    return ((InetSocketAddress) channel.localAddress()).getPort();
  }

  private static UncheckedIOException cannotListen(
      String host, int port, @Nullable Throwable cause) {
    String reason =
        cause == null
            ? "not done at once"
            : SocketError.ofListening(String.valueOf(cause.getMessage()));
    String text = "cannot listen for peers at %s:%d: %s".formatted(host, port, reason);
    return new UncheckedIOException(text, new IOException(text, cause));
  }

  private void accept(Channel channel, boolean tls) {
    if (greeting.size() >= endpoint.options().maxPendingHandshakes()) {
      makeRoom();
    }
    greeting.add(channel);
    channel.closeFuture().addListener(closed -> greeting.remove(channel));
    if (tls) {
      ConnectionContext.protect(channel, endpoint.tls().acceptor().newHandler(channel.alloc()));
    }
    channel.pipeline().addLast("handshake", new AcceptorHandshake(endpoint, this));
  }

  /// Closes the oldest handshake of the host with the most pending ones, so that connections which
  /// send nothing do not keep peers out. A peer needs only a few round trips for its handshake.
  private void makeRoom() {
    Map<String, List<Channel>> byHost =
        greeting.stream().collect(Collectors.groupingBy(ConnectionContext::remoteHost));
    byHost.entrySet().stream()
        .max(Comparator.comparingInt(host -> host.getValue().size()))
        .ifPresent(host -> {
          endpoint
              .log()
              .warn(
                  host.getKey(),
                  "too many handshakes",
                  "closed a connection with %s that has not introduced itself, to make room: there are %d such connections, %d of them with this host"
                      .formatted(host.getKey(), greeting.size(), host.getValue().size()));
          ConnectionContext.close(host.getValue().get(0));
        });
  }

  /// Accepts frames from a node on this connection. Closes the earlier one of the same node, which
  /// may have broken unnoticed.
  void admitted(long node, Channel channel) {
    greeting.remove(channel);
    Channel previous = admitted.put(node, channel);
    if (previous != null) {
      ConnectionContext.close(previous);
    }
    channel
        .closeFuture()
        .addListener(closed -> {
          if (admitted.remove(node, channel)) {
            endpoint.listener().ended(node);
          }
        });
    present.accept(node);
  }

  /// The nodes that have an accepted connection.
  Set<Long> admitted() {
    return admitted.keySet();
  }

  /// Closes the accepted connection of this node.
  void drop(long node) {
    Channel channel = admitted.remove(node);
    if (channel != null) {
      ConnectionContext.close(channel);
    }
  }

  void close() {
    listening.forEach(ConnectionContext::close);
    List<Channel> open = new ArrayList<>(greeting);
    open.addAll(admitted.values());
    greeting.clear();
    admitted.clear();
    open.forEach(ConnectionContext::close);
  }
}

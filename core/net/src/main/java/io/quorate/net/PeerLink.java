package io.quorate.net;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import io.quorate.bytes.Backoff;
import io.quorate.bytes.Parcel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.random.RandomGenerator;
import javax.net.ssl.SSLException;

/// The connection for frames to one peer. Dials until the connection is ready, sends frames until
/// it breaks, and dials again.
///
/// ```
/// Waiting -> Resolving -> Dialing -> Connected
///    ^___________|___________|________|       and from each of them to Closed, for good
/// ```
final class PeerLink {
  /// How much the system may hold besides what is under way. Enough to keep a link of 1 Gbit/s busy
  /// for some milliseconds.
  private static final long UNSENT_BYTES_MAX = 512 << 10;

  private sealed interface State {
    /// Waits before the next attempt.
    record Waiting(Alarm alarm) implements State {}

    /// The host is being looked up.
    record Resolving() implements State {}

    /// Connects, or waits for the end of the handshake.
    record Dialing(Channel channel) implements State {}

    /// Frames can be sent.
    record Connected(Channel channel, FrameQueue frames) implements State {}

    record Closed() implements State {}
  }

  private final ConnectionContext endpoint;
  private final long node;
  private final FrameCodec codec;
  private final PeerMeter meter;
  private final RandomGenerator jitter;
  private final Backoff firstBackoff;
  private final HostLookup hosts;
  private Backoff backoff;
  private List<HostPort> addresses;
  private int attempts;
  private long openedAt;
  private State state = new State.Resolving();

  /// False from when the peer has refused a hello with an introduction until the next hello.
  private boolean mayIntroduce = true;

  PeerLink(
      ConnectionContext endpoint, long node, List<HostPort> addresses, RandomGenerator jitter) {
    this.endpoint = endpoint;
    this.node = node;
    this.codec = new FrameCodec(endpoint.options().frameBytesMax());
    this.meter = endpoint.meter().of(node);
    this.jitter = jitter;
    this.firstBackoff =
        Backoff.exponential(endpoint.options().backoffMin(), endpoint.options().backoffMax());
    this.backoff = firstBackoff;
    this.hosts = new HostLookup(endpoint.loop());
    this.addresses = addresses;
  }

  long node() {
    return node;
  }

  List<HostPort> addresses() {
    return addresses;
  }

  /// Sets the addresses for the next attempts.
  void addresses(List<HostPort> addresses) {
    this.addresses = addresses;
  }

  void start() {
    resolve();
  }

  /// Ends the wait before the next attempt, if there is one.
  void dialNow() {
    if (state instanceof State.Waiting waiting) {
      waiting.alarm().cancel();
      resolve();
    }
  }

  boolean isUp() {
    return state instanceof State.Connected;
  }

  boolean isClosed() {
    return state instanceof State.Closed;
  }

  /// Whether frames wait because the connection is slow.
  boolean isBacklogged() {
    return state instanceof State.Connected connected && connected.frames().isBacklogged();
  }

  /// Queues a frame until [#flush]. Returns false, and does nothing, if there is no connection or
  /// this lane of its queue is full.
  boolean send(Parcel parcel, Lane lane) {
    if (!(state instanceof State.Connected connected) || connected.frames().isFull(lane)) {
      return false;
    }
    ByteBuf frame = codec.encode(connected.channel().alloc(), parcel);
    meter.sent(frame.readableBytes());
    connected.frames().add(frame, lane);
    return true;
  }

  void flush() {
    if (state instanceof State.Connected connected) {
      endpoint.meter().flushed();
      connected.frames().flush();
    }
  }

  /// Closes the link without a callback. Frames in the queue are still sent if the system accepts
  /// them at once: one of them may tell the peer why this node stops.
  void close() {
    State last = state;
    state = new State.Closed();
    if (last instanceof State.Waiting waiting) {
      waiting.alarm().cancel();
    } else if (last instanceof State.Dialing dialing) {
      ConnectionContext.close(dialing.channel());
    } else if (last instanceof State.Connected connected) {
      connected.frames().flushAll();
      ConnectionContext.close(connected.channel());
    }
  }

  /// The peer runs a release without introductions. Later connections try again, because it may
  /// have been upgraded.
  void omitIntroductionOnce() {
    mayIntroduce = false;
    backoff = firstBackoff;
  }

  /// Whether the hello that is sent now has an introduction.
  boolean takeMayIntroduce() {
    boolean may = mayIntroduce;
    mayIntroduce = true;
    return may;
  }

  private void resolve() {
    state = new State.Resolving();
    HostPort address = addresses.get(attempts % addresses.size());
    int round = attempts / addresses.size();
    attempts = (attempts + 1) & Integer.MAX_VALUE;
    hosts.find(address.host(), found -> resolved(address, round, found));
  }

  /// Only one host is looked up at a time, so this result belongs to the present attempt. Each
  /// round tries another one of its addresses.
  private void resolved(HostPort address, int round, List<InetAddress> found) {
    if (!(state instanceof State.Resolving)) {
      return;
    }
    if (found.isEmpty()) {
      failed(address, "the host name cannot be resolved");
    } else {
      dial(address, new InetSocketAddress(found.get(round % found.size()), address.port()));
    }
  }

  private void dial(HostPort address, InetSocketAddress resolved) {
    ChannelFuture connecting = bootstrap(address).connect(resolved);
    if (connecting.isDone() && !connecting.isSuccess()) {
      // If no file descriptor is free there is no channel, and the future would call its listeners
      // on another thread.
      failed(address, ConnectionContext.rootMessage(connecting.cause()));
      return;
    }
    Channel channel = connecting.channel();
    state = new State.Dialing(channel);
    // A channel that cannot connect is also closed, before or after this is called.
    connecting.addListener(done -> {
      if (done.isSuccess()) {
        channel.closeFuture().addListener(closed -> lost(channel));
      } else if (isDialing(channel)) {
        failed(address, ConnectionContext.rootMessage(done.cause()));
      }
    });
  }

  private Bootstrap bootstrap(HostPort address) {
    PeerOptions options = endpoint.options();
    Bootstrap bootstrap =
        new Bootstrap()
            .group(endpoint.loop().eventLoopGroup())
            .channel(endpoint.loop().transport().channelType())
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.SO_KEEPALIVE, true)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) options.connectTimeout().toMillis())
            .option(
                ChannelOption.WRITE_BUFFER_WATER_MARK,
                new WriteBufferWaterMark(
                    FrameQueue.HANDED_OVER_BYTES / 2, FrameQueue.HANDED_OVER_BYTES))
            .handler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) throws SSLException {
                    if (address.tls()) {
                      ConnectionContext.protect(
                          channel,
                          endpoint
                              .tls()
                              .dialer()
                              .newHandler(channel.alloc(), address.host(), address.port()));
                    }
                    channel
                        .pipeline()
                        .addLast("handshake", new DialerHandshake(endpoint, PeerLink.this));
                  }
                });
    if (endpoint.loop().transport() == Transport.EPOLL) {
      // Without this timeout, a connection recovers from a network failure only when the system
      // resends its oldest packet, and the intervals between resends grow.
      bootstrap.option(
          EpollChannelOption.TCP_USER_TIMEOUT, (int) options.stallTimeout().toMillis());
      // Otherwise the system takes megabytes before it has sent the earlier ones, and urgent frames
      // wait for them.
      bootstrap.option(EpollChannelOption.TCP_NOTSENT_LOWAT, UNSENT_BYTES_MAX);
    }
    return bootstrap;
  }

  private boolean isDialing(Channel channel) {
    return state.equals(new State.Dialing(channel));
  }

  /// The handshake succeeded.
  void opened(Channel channel) {
    if (!isDialing(channel)) {
      return;
    }
    FrameQueue frames = new FrameQueue(channel, endpoint.options().queueBytesMax());
    channel.pipeline().addLast("frames", frames);
    state = new State.Connected(channel, frames);
    openedAt = System.nanoTime();
    endpoint.listener().connected(node);
  }

  private void lost(Channel channel) {
    if (isDialing(channel)) {
      // The reason was logged where it was detected.
      rest();
    } else if (state instanceof State.Connected connected && connected.channel().equals(channel)) {
      // The backoff is reset only after a long connection: a peer that closes each connection at
      // once, or that runs twice, must not be dialed without a pause.
      if (System.nanoTime() - openedAt > endpoint.options().backoffMax().toNanos()) {
        backoff = firstBackoff;
      }
      rest();
      endpoint.listener().disconnected(node);
    }
  }

  private void failed(HostPort address, String reason) {
    endpoint
        .log()
        .info(
            node,
            "cannot connect to " + address,
            "cannot connect to node %x at %s: %s".formatted(node, address, reason));
    rest();
  }

  private void rest() {
    state =
        new State.Waiting(endpoint.loop().schedule(backoff.pause(jitter::nextLong), this::resolve));
    backoff = backoff.doubled();
  }
}

package io.quorate.server.start.join;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Parcel;
import io.quorate.memory.Account;
import io.quorate.memory.Share;
import io.quorate.net.Admission;
import io.quorate.net.NodeIdentity;
import io.quorate.net.NodeLoop;
import io.quorate.net.PeerListener;
import io.quorate.net.PeerNetwork;
import io.quorate.net.PeerOptions;
import io.quorate.server.base.process.ServerLimits;
import io.quorate.server.flags.HttpUrl;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.port.ServerPorts;
import io.quorate.server.port.ServerTls;
import io.quorate.server.port.http.HealthPages;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/// The ports of a server that has no node yet. Peers get the answers of its [Applicant], and probes
/// learn that it is live and not ready.
final class WaitingPorts implements Admission, PeerListener, AutoCloseable {
  /// A member dials each of its peers at least once in this time.
  private static final Duration DIAL_INTERVAL_MAX =
      PeerOptions.DEFAULTS.backoffMax().plus(PeerOptions.DEFAULTS.connectTimeout());

  private final NodeLoop loop = NodeLoop.start("applicant");
  private final ServerOptions options;
  private final PeerNetwork peers;
  private final ServerPorts probes;
  private volatile long dialedAtNanos = System.nanoTime();

  WaitingPorts(ServerOptions options, ServerLimits bounds, ServerTls tls) {
    this.options = options;
    this.peers =
        new PeerNetwork(
            loop,
            NodeIdentity.NONE,
            PeerOptions.DEFAULTS,
            tls.peers(),
            new SplittableRandom(),
            this,
            this);
    this.probes =
        new ServerPorts(
            options,
            bounds,
            loop.eventLoopGroup(),
            loop.transport(),
            tls.withoutHttp2(options.security().clients()),
            new Account(bounds.bytes(Share.CLIENTS)));
  }

  /// From now on, the applicant belongs to the [#loop].
  void open(Applicant applicant) throws IOException {
    var _ =
        loop.call(() -> {
          peers.answerJoinRequests(
              JoinTransport.handler((request, _) -> applicant.answer(request)));
          return HttpUrl.hostPorts(options.addresses().listenPeers()).stream()
              .map(peers::bind)
              .toList();
        });
    dialedAtNanos = System.nanoTime();
    probes.openForProbes(
        HealthPages.whileWaiting(
            () -> "this server waits to found or join the cluster: " + applicant.obstacle()));
  }

  NodeLoop loop() {
    return loop;
  }

  /// Whether no cluster seems to have a member at this address. It shows members that are missing
  /// in `--initial-cluster`, as long as they are connected.
  boolean isUndialed() {
    return System.nanoTime() - dialedAtNanos > DIAL_INTERVAL_MAX.toNanos();
  }

  /// Called for each hello, although the network refuses them all.
  @Override
  public Bytes introduction(long peer) {
    dialedAtNanos = System.nanoTime();
    return Bytes.EMPTY;
  }

  @Override
  public void admit(NodeIdentity peer, Consumer<Optional<String>> verdict) {
    verdict.accept(Optional.of("this server has no data yet"));
  }

  @Override
  public void received(long from, Parcel frame) {}

  @Override
  public void connected(long peer) {}

  @Override
  public void disconnected(long peer) {}

  @Override
  public void ended(long peer) {}

  @Override
  public void close() {
    probes.close();
    loop.execute(peers::close);
    loop.close();
  }
}

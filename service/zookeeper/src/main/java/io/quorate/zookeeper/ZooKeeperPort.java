package io.quorate.zookeeper;

import io.netty.channel.Channel;
import io.quorate.grpc.memory.ClientMemory;
import io.quorate.grpc.memory.ConnectionMemory;
import io.quorate.net.ConnectionLog;
import io.quorate.server.extension.ProtocolPort;
import io.quorate.server.flags.ZooKeeperOptions;
import io.quorate.server.http.Page;
import io.quorate.server.metrics.MetricsText;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves ZooKeeper's clients. The server listens and accepts their connections.
public final class ZooKeeperPort implements ProtocolPort {
  private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperPort.class);

  private final ZooKeeperOptions options;
  private final ClientMemory memory;
  private final TreeHost host;
  private final PortContext context;
  private final PortFigures figures;
  private final StatusPages pages;

  /// Lets a server find this port.
  public static final class Provider implements ZooKeeperProvider {
    /// For [java.util.ServiceLoader].
    public Provider() {}

    @Override
    public ProtocolPort create(ZooKeeperOptions options, Host server) {
      return new ZooKeeperPort(options, server);
    }
  }

  public ZooKeeperPort(ZooKeeperOptions options, Host server) {
    this.options = options;
    this.memory = server.memory();
    this.host = new TreeHost(server.keyspaces(), server.engine(), server.scheduler());
    PortCounters counters = new PortCounters();
    this.context =
        new PortContext(
            host::clients,
            new PortLimits(
                options.frameBytesMax(),
                server.bounds().handshakeTimeout(),
                server.bounds().stallTimeout()),
            new Proof(options.superDigest()),
            options.saslUsers(),
            counters,
            new ConnectionLog(LOG, System::nanoTime),
            server.scheduler(),
            server.readers());
    this.figures = new PortFigures(counters);
    this.pages = new StatusPages(options, host::clients, counters, figures);
  }

  @Override
  public void accept(Channel channel) {
    ConnectionMemory used = memory.forConnection(channel);
    channel
        .pipeline()
        .addLast(
            new FrameDecoder(used, options.frameBytesMax()),
            pages,
            new ClientConnection(context, channel, used));
  }

  /// Renews sessions, and creates the keyspace if it is missing.
  @Override
  public void tick() {
    host.tick();
    figures.update(host.clients());
  }

  @Override
  public List<Page> pages() {
    return new CommandPages(figures::monitored, figures::watches).pages();
  }

  @Override
  public void writeTo(MetricsText text) {
    figures.writeTo(text);
  }
}

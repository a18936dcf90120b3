package io.quorate.server.zookeeper;

import io.netty.channel.Channel;
import io.quorate.net.ConnectionLog;
import io.quorate.protocol.EngineName;
import io.quorate.server.flags.ZooKeeperOptions;
import io.quorate.server.http.Page;
import io.quorate.server.keyspace.HostedKeyspaces;
import io.quorate.server.memory.ClientMemory;
import io.quorate.server.memory.ConnectionMemory;
import io.quorate.server.metrics.MetricSource;
import io.quorate.server.metrics.MetricsText;
import io.quorate.server.process.ServerLimits;
import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves ZooKeeper's clients. Somebody else listens and accepts their connections.
public final class ZooKeeperPort implements MetricSource {
  /// How often [#tick] has to be called.
  public static final Duration TICK = Duration.ofMillis(500);

  private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperPort.class);

  private final ZooKeeperOptions options;
  private final ClientMemory memory;
  private final TreeHost host;
  private final PortContext context;
  private final PortFigures figures;
  private final StatusPages pages;

  /// @param engine the consensus protocol of the keyspace, if this server creates it
  /// @param readers executes reads of values that are not in memory
  /// @param memory accounts for the memory of the connections
  public ZooKeeperPort(
      ZooKeeperOptions options,
      ServerLimits bounds,
      HostedKeyspaces keyspaces,
      EngineName engine,
      Scheduler scheduler,
      Executor readers,
      ClientMemory memory) {
    this.options = options;
    this.memory = memory;
    this.host = new TreeHost(keyspaces, engine, scheduler);
    PortCounters counters = new PortCounters();
    this.context =
        new PortContext(
            host::clients,
            new PortLimits(
                options.frameBytesMax(), bounds.handshakeTimeout(), bounds.stallTimeout()),
            new Proof(options.superDigest()),
            options.saslUsers(),
            counters,
            new ConnectionLog(LOG, System::nanoTime),
            scheduler,
            readers);
    this.figures = new PortFigures(counters);
    this.pages = new StatusPages(options, host::clients, counters, figures);
  }

  /// Adds the handlers of a new connection.
  public void accept(Channel channel) {
    ConnectionMemory used = memory.forConnection(channel);
    channel
        .pipeline()
        .addLast(
            new FrameDecoder(used, options.frameBytesMax()),
            pages,
            new ClientConnection(context, channel, used));
  }

  /// Renews sessions, and creates the keyspace if it is missing. To be called regularly, on the
  /// node's thread.
  public void tick() {
    host.tick();
    figures.update(host.clients());
  }

  /// The HTTP pages that monitoring programs expect of a ZooKeeper.
  public List<Page> pages() {
    return new CommandPages(figures::monitored, figures::watches).pages();
  }

  @Override
  public void writeTo(MetricsText text) {
    figures.writeTo(text);
  }
}

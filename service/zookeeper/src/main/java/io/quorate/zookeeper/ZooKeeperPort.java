package io.quorate.zookeeper;

import io.netty.channel.Channel;
import io.quorate.memory.Account;
import io.quorate.net.ConnectionLog;
import io.quorate.server.base.metrics.MetricsText;
import io.quorate.server.cluster.KeyspaceEntry;
import io.quorate.server.flags.ZooKeeperOptions;
import io.quorate.server.port.extension.ProtocolPort;
import io.quorate.server.port.http.Page;
import io.quorate.zookeeper.login.TreeAudit;
import io.quorate.zookeeper.session.ClientConnection;
import io.quorate.zookeeper.session.OpenConnections;
import io.quorate.zookeeper.session.PortContext;
import io.quorate.zookeeper.session.PortCounters;
import io.quorate.zookeeper.status.CommandPages;
import io.quorate.zookeeper.status.PortFigures;
import io.quorate.zookeeper.status.StatusPages;
import io.quorate.zookeeper.wire.FrameDecoder;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves ZooKeeper's clients. The server listens and accepts their connections.
public final class ZooKeeperPort implements ProtocolPort {
  private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperPort.class);

  private final ZooKeeperOptions options;
  private final TreeHost host;
  private final PortContext context;
  private final PortFigures figures;
  private final OpenConnections connections;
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
    this.host = new TreeHost(options, server);
    this.context =
        new PortContext(
            options,
            server.bounds(),
            new TreeAudit(server.audit()),
            host::clients,
            new PortCounters(),
            new ConnectionLog(LOG, System::nanoTime),
            server.scheduler(),
            server.readers(),
            server.activity(),
            server.admission());
    this.connections = new OpenConnections(options.connectionsPerHostMax());
    this.figures = new PortFigures(context.counters(), connections);
    this.pages = new StatusPages(context, server.options(), connections, figures);
  }

  @Override
  public void accept(Channel channel, Account memory) {
    ClientConnection connection = new ClientConnection(context, channel, memory);
    if (connections.add(connection)) {
      channel
          .pipeline()
          .addLast(new FrameDecoder(memory, options.frameBytesMax()), pages, connection);
    } else {
      String client = connection.host().getHostAddress();
      context
          .refusals()
          .warn(
              client,
              "too many",
              "refused a connection of %s: it has %d already (--zookeeper-max-client-cnxns)"
                  .formatted(client, options.connectionsPerHostMax()));
      var _ = channel.close();
    }
  }

  /// Renews sessions, and creates the keyspace if it is missing.
  @Override
  public String keyspace() {
    return KeyspaceEntry.OF_TREES;
  }

  @Override
  public void tick() {
    host.tick();
    figures.update(host.clients());
  }

  @Override
  public List<Page> pages() {
    return new CommandPages(
            () -> figures.monitored(figures.tree()),
            figures::watches,
            () -> figures.tree().access())
        .pages();
  }

  @Override
  public void writeTo(MetricsText text) {
    figures.writeTo(text);
  }
}

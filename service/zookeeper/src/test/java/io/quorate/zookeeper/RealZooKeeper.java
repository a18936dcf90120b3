package io.quorate.zookeeper;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.zookeeper.server.NIOServerCnxnFactory;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;

/// A server of ZooKeeper in this process.
public final class RealZooKeeper implements AutoCloseable {
  private static final int CONNECTIONS_MAX = 100;
  private static final int TICK_MILLIS = 2_000;

  static { // it reads them once
    System.setProperty("zookeeper.extendedTypesEnabled", "true");
    System.setProperty("zookeeper.enforceQuota", "true");
    System.setProperty("zookeeper.forceSync", "no");
  }

  private final ServerCnxnFactory port = new NIOServerCnxnFactory();
  private final ZooKeeperServer server;

  public RealZooKeeper(Path folder) throws IOException, InterruptedException {
    this(folder, folder, 0);
  }

  /// @param number of the port, or 0 for any
  public RealZooKeeper(Path data, Path logs, int number) throws IOException, InterruptedException {
    server =
        new ZooKeeperServer(
            new FileTxnSnapLog(
                Files.createDirectories(logs).toFile(), Files.createDirectories(data).toFile()),
            TICK_MILLIS,
            "");
    port.configure(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), number), CONNECTIONS_MAX);
    port.startup(server);
  }

  ZooKeeperServer server() {
    return server;
  }

  public int port() {
    return port.getLocalPort();
  }

  @Override
  public void close() {
    port.shutdown();
  }
}

package io.quorate.zookeeper;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.zookeeper.server.NIOServerCnxnFactory;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;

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

  public RealZooKeeper(Path folder) throws IOException, InterruptedException {
    Path data = Files.createDirectory(folder);
    port.configure(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), CONNECTIONS_MAX);
    port.startup(new ZooKeeperServer(data.toFile(), data.toFile(), TICK_MILLIS));
  }

  public int port() {
    return port.getLocalPort();
  }

  @Override
  public void close() {
    port.shutdown();
  }
}

/// The port for ZooKeeper's clients, and a small client for our own tools.
@org.jspecify.annotations.NullMarked
module io.quorate.zookeeper {
  requires static transitive org.jspecify;
  requires transitive io.quorate.server;
  requires transitive io.quorate.memory;
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.common;
  requires io.netty.handler;
  requires transitive io.netty.transport;
  requires java.security.jgss;
  requires transitive java.security.sasl;
  requires jdk.management;
  requires org.slf4j;

  exports io.quorate.zookeeper to
      io.quorate.serversimulator;
  exports io.quorate.zookeeper.client to
      io.quorate.bench,
      io.quorate.migrate,
      io.quorate.serversimulator,
      io.quorate.verify,
      io.quorate.workloads;
  exports io.quorate.zookeeper.wire to
      io.quorate.migrate,
      io.quorate.workloads;

  provides io.quorate.server.port.extension.ProtocolPort.ZooKeeperProvider with
      io.quorate.zookeeper.ZooKeeperPort.Provider;
}

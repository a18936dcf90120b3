/// The server process: etcd's API over replicated keyspaces.
@org.jspecify.annotations.NullMarked
module io.quorate.server {
  requires static transitive org.jspecify;
  requires transitive io.quorate.backup;
  requires transitive io.quorate.client;
  requires transitive io.quorate.flags;
  requires transitive io.quorate.kv;
  requires transitive io.quorate.net;
  requires transitive io.quorate.runtime;
  requires transitive io.quorate.transaction;
  requires transitive io.grpc;
  requires io.quorate.api;
  requires io.quorate.grpc;
  requires bcrypt;
  requires com.google.protobuf.util;
  requires com.nimbusds.jose.jwt;
  requires io.grpc.protobuf;
  requires io.grpc.stub;
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.codec.http;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport;
  requires java.naming;
  requires jdk.management;
  requires org.slf4j;

  exports io.quorate.server to
      io.quorate.app,
      io.quorate.serversimulator,
      io.quorate.testkit;
  exports io.quorate.server.activity to
      io.quorate.zookeeper;
  exports io.quorate.server.admission to
      io.quorate.zookeeper;
  exports io.quorate.server.audit to
      io.quorate.zookeeper;
  exports io.quorate.server.backup to
      io.quorate.app,
      io.quorate.cli,
      io.quorate.serversimulator;
  exports io.quorate.server.call to
      io.quorate.zookeeper;
  exports io.quorate.server.cluster to
      io.quorate.serversimulator,
      io.quorate.zookeeper;
  exports io.quorate.server.discovery to
      io.quorate.app;
  exports io.quorate.server.etcd to
      io.quorate.app;
  exports io.quorate.server.extension to
      io.quorate.serversimulator,
      io.quorate.zookeeper;
  exports io.quorate.server.http to
      io.quorate.zookeeper;
  exports io.quorate.server.join to
      io.quorate.serversimulator;
  exports io.quorate.server.keyspace to
      io.quorate.app,
      io.quorate.zookeeper;
  exports io.quorate.server.keyspace.hosting to
      io.quorate.zookeeper;
  exports io.quorate.server.keyspace.space to
      io.quorate.zookeeper;
  exports io.quorate.server.keyspace.status to
      io.quorate.cli;
  exports io.quorate.server.lease to
      io.quorate.zookeeper;
  exports io.quorate.server.metrics to
      io.quorate.zookeeper;
  exports io.quorate.server.process to
      io.quorate.app,
      io.quorate.serversimulator,
      io.quorate.zookeeper;
  exports io.quorate.server.rpc to
      io.quorate.zookeeper;
  exports io.quorate.server.usage to
      io.quorate.cli;

  uses io.quorate.server.extension.ProtocolPort.ZooKeeperProvider;
}

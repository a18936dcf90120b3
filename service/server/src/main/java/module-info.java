/// The server process: etcd's API over a replicated keyspace.
@org.jspecify.annotations.NullMarked
module io.quorate.server {
  requires static transitive org.jspecify;
  requires transitive io.quorate.kv;
  requires transitive io.quorate.runtime;
  requires transitive io.quorate.transaction;
  requires bcrypt;
  requires com.google.protobuf.util;
  requires transitive io.grpc;
  requires io.grpc.internal;
  requires io.grpc.protobuf;
  requires io.grpc.stub;
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.codec.http;
  requires io.netty.codec.http2;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport;
  requires io.quorate.api;
  requires transitive io.quorate.client;
  requires transitive io.quorate.backup;
  requires transitive io.quorate.net;
  requires java.naming;
  requires java.security.sasl;
  requires jdk.management;
  requires org.slf4j;
  requires org.yaml.snakeyaml;

  exports io.quorate.server;
  exports io.quorate.server.backup to
      io.quorate.app;
  exports io.quorate.server.discovery to
      io.quorate.app;
  exports io.quorate.server.etcd to
      io.quorate.app;
  exports io.quorate.server.flags;
  exports io.quorate.server.inprocess to
      io.quorate.app;
  exports io.quorate.server.keyspace to
      io.quorate.app;
  exports io.quorate.server.process to
      io.quorate.app;
  exports io.quorate.server.zookeeper to
      io.quorate.app;
  exports io.quorate.server.zookeeper.client to
      io.quorate.app;
  exports io.quorate.server.zookeeper.migration to
      io.quorate.app;
}

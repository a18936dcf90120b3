/// A client of Quorate and etcd. Begin with these classes:
///
/// - [io.quorate.client.EtcdClient] reads and writes keys, and creates leases and locks.
/// - [io.quorate.client.Endpoint] names a server, with TLS and a user.
/// - [io.quorate.client.Outcome] says whether a write was executed.
/// - [io.quorate.client.Watch] follows changes.
/// - [io.quorate.client.LeaderLatch] elects one of several programs.
@org.jspecify.annotations.NullMarked
module io.quorate.client {
  requires static transitive org.apiguardian.api;
  requires static transitive org.jspecify;
  requires static transitive com.google.errorprone.annotations;
  requires transitive io.quorate.api;
  requires transitive io.quorate.bytes;
  requires transitive io.quorate.net;
  requires io.quorate.optimistic;
  requires com.google.protobuf;
  requires transitive io.grpc;
  requires io.grpc.internal;
  requires io.grpc.netty;
  requires io.grpc.stub;
  // Only gRPC uses it, whose jars do not say what they require.
  requires io.netty.codec.http2;
  requires io.netty.common;
  requires io.netty.transport;
  requires io.netty.transport.classes.epoll;
  requires HdrHistogram;
  requires static micrometer.core;

  exports io.quorate.client;

  // Internal packages, for our own modules only.
  exports io.quorate.client.decision to
      io.quorate.jta;
  exports io.quorate.client.timer to
      io.quorate.jta;
  exports io.quorate.client.connection to
      io.quorate.app;
}

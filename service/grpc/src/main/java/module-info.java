/// HTTP/2 and gRPC for the ports of a server.
@org.jspecify.annotations.NullMarked
module io.quorate.grpc {
  requires static transitive org.jspecify;
  requires transitive io.grpc;
  requires transitive io.netty.transport;
  requires transitive io.quorate.memory;
  requires io.grpc.internal;
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.codec.http;
  requires io.netty.codec.http2;
  requires io.netty.common;
  requires org.slf4j;

  exports io.quorate.grpc to
      io.quorate.server;
}

/// Whole servers with their clients in the simulator.
@org.jspecify.annotations.NullMarked
module io.quorate.serversimulator {
  requires static transitive org.jspecify;
  requires transitive io.quorate.simulator;
  requires io.quorate.api;
  requires io.quorate.memory;
  requires io.quorate.server;
  requires io.quorate.workloads;
  requires io.quorate.zookeeper;
  requires com.google.protobuf;
  requires io.grpc;
  requires io.netty.buffer;
  requires io.netty.common;
  requires io.netty.transport;

  provides io.quorate.simulator.ServerSimulation with
      io.quorate.simulator.server.WholeServers;
}

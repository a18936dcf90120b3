/// The accounts into which a server divides its memory.
@org.jspecify.annotations.NullMarked
module io.quorate.memory {
  requires static transitive org.jspecify;

  exports io.quorate.memory to
      io.quorate.grpc,
      io.quorate.runtime,
      io.quorate.server,
      io.quorate.serversimulator,
      io.quorate.simulator,
      io.quorate.store,
      io.quorate.zookeeper;
}

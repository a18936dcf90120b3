/// Tests with real servers on this machine: clusters, a network with faults, and clients whose
/// histories are checked.
@org.jspecify.annotations.NullMarked
module io.quorate.testkit {
  requires static transitive org.apiguardian.api;
  requires static transitive org.jspecify;
  requires transitive io.quorate.client;
  requires java.management;
  requires io.quorate.bytes;
  requires io.quorate.checker;
  requires io.quorate.net;
  requires io.quorate.server;
  // Only to be found by the server.
  requires io.quorate.zookeeper;
  requires static org.junit.jupiter.api;

  exports io.quorate.testkit;
  exports io.quorate.testkit.wire;
}

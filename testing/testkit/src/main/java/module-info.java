/// Real servers for tests. Begin with these classes:
///
/// - [io.quorate.testkit.QuorateServer] starts a server or a cluster for JUnit.
/// - [io.quorate.testkit.QuorateNode] kills, restarts and isolates one server.
/// - [io.quorate.testkit.LocalCluster] runs any server with the flags of etcd as processes.
/// - [io.quorate.testkit.ServerProcess] is one of these.
/// - [io.quorate.testkit.PeerNetwork] cuts and slows the links between them.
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

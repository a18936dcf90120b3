/// Clients whose answers are checked, for real and for simulated servers.
@org.jspecify.annotations.NullMarked
module io.quorate.workloads {
  requires static transitive org.jspecify;
  requires transitive io.quorate.checker;
  requires transitive io.quorate.client;
  requires io.quorate.histories;
  requires io.quorate.testkit;
  requires io.quorate.zookeeper;

  exports io.quorate.workloads to
      io.quorate.serversimulator,
      io.quorate.verify;
  exports io.quorate.workloads.testbed to
      io.quorate.serversimulator;
  exports io.quorate.workloads.znodes to
      io.quorate.serversimulator,
      io.quorate.verify;

  opens io.quorate.workloads to
      tools.jackson.databind;
}

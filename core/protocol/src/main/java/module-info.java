/// Consensus protocols as pure state machines: input in, effects out.
@org.jspecify.annotations.NullMarked
module io.quorate.protocol {
  requires static transitive org.apiguardian.api;
  requires static transitive org.jspecify;
  requires transitive io.quorate.bytes;

  exports io.quorate.protocol;
  exports io.quorate.protocol.commit;
  exports io.quorate.protocol.commit.decisionlog;
  exports io.quorate.protocol.multipaxos;
  exports io.quorate.protocol.raft;

  // Internal packages, for our own modules only.
  exports io.quorate.protocol.paxos to
      io.quorate.runtime,
      io.quorate.simulator;
  exports io.quorate.protocol.repair to
      io.quorate.runtime;
  exports io.quorate.protocol.scenario to
      io.quorate.simulator;
  exports io.quorate.protocol.zab to
      io.quorate.runtime,
      io.quorate.simulator;
}

package io.quorate.simulator.recording;

import io.quorate.protocol.multipaxos.MultiPaxosProtocol;
import io.quorate.protocol.paxos.PaxosProtocol;
import io.quorate.protocol.raft.RaftProtocol;
import io.quorate.protocol.scenario.Protocol;
import io.quorate.protocol.zab.ZabProtocol;

/// The protocols of scripts.
public enum Engine {
  RAFT("raft"),
  MULTI_PAXOS("multi-paxos"),
  PAXOS("paxos"),
  ZAB("zab");

  private final String word;

  Engine(String word) {
    this.word = word;
  }

  /// Its name in JSON, and the folder of its scenarios.
  public String word() {
    return word;
  }

  Protocol protocol() {
    return switch (this) {
      case RAFT -> RaftProtocol.INSTANCE;
      case MULTI_PAXOS -> MultiPaxosProtocol.INSTANCE;
      case PAXOS -> PaxosProtocol.INSTANCE;
      case ZAB -> ZabProtocol.INSTANCE;
    };
  }
}

package io.quorate.protocol.paxos;

import io.quorate.protocol.scenario.Protocol;

/// Basic Paxos as a scenario's protocol.
public final class PaxosProtocol {
  public static final Protocol INSTANCE = PaxosDisk::prepared;

  private PaxosProtocol() {}
}

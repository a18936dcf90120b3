package io.quorate.protocol.paxos;

import io.quorate.bytes.Bytes;

/// A value with the number under which it is proposed. Several proposals may have the same value.
public record Proposal(ProposalNumber number, Bytes value) {
  @Override
  public String toString() {
    return number + "=" + value;
  }
}

package io.quorate.protocol.commit;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;

/// The work of one participant in a transaction.
///
/// @param work for the participant's resource; opaque to the protocol
public record Task(NodeId participant, Bytes work) {
  @Override
  public String toString() {
    return participant + ":" + work;
  }
}

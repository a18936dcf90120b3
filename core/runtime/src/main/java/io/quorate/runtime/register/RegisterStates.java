package io.quorate.runtime.register;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.paxos.PaxosState;
import io.quorate.protocol.paxos.PaxosWrite;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/// The durable state of a group of registers on one node.
public final class RegisterStates {
  private Configuration acceptors;
  private final Map<Bytes, PaxosState> states = new TreeMap<>();

  public RegisterStates(Configuration acceptors) {
    this.acceptors = acceptors;
  }

  /// The state read so far from a log whose first segments were deleted. The rest of the log
  /// contains the acceptors again.
  public static RegisterStates withUnknownAcceptors() {
    return new RegisterStates(Configuration.UNKNOWN);
  }

  /// May be called again with the same acceptors.
  public void setAcceptors(Configuration newAcceptors) {
    acceptors = newAcceptors;
  }

  public Configuration acceptors() {
    return acceptors;
  }

  /// Adds a write that is durable or on its way to the disk.
  public void add(Bytes name, PaxosWrite write) {
    states.put(name, of(name).with(write));
  }

  public PaxosState of(Bytes name) {
    return states.getOrDefault(name, PaxosState.INITIAL);
  }

  /// The states of all registers that have one, by name.
  public Map<Bytes, PaxosState> all() {
    return Collections.unmodifiableMap(states);
  }
}

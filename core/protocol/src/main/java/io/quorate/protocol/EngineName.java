package io.quorate.protocol;

import static org.apiguardian.api.API.Status.STABLE;

import java.util.Arrays;
import java.util.Optional;
import org.apiguardian.api.API;

/// The names of the protocols that can order a group's log.
@API(status = STABLE)
public enum EngineName {
  RAFT("raft"),
  MULTI_PAXOS("multi-paxos");

  private final String word;

  EngineName(String word) {
    this.word = word;
  }

  /// The name in flags and files.
  public String word() {
    return word;
  }

  /// The engine with this name, if there is one.
  public static Optional<EngineName> of(String word) {
    return Arrays.stream(values()).filter(name -> name.word.equals(word)).findFirst();
  }
}

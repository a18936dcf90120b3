package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.api.keyspace.Engine;
import java.util.Locale;
import org.apiguardian.api.API;

/// The protocol that orders a keyspace's log.
@API(status = STABLE)
public enum KeyspaceEngine {
  RAFT,
  MULTI_PAXOS;

  /// The name in commands, such as `multi-paxos`.
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  Engine message() {
    return switch (this) {
      case RAFT -> Engine.RAFT;
      case MULTI_PAXOS -> Engine.MULTI_PAXOS;
    };
  }

  /// The engine in a response.
  @API(status = API.Status.INTERNAL)
  public static KeyspaceEngine of(Engine message) {
    return message == Engine.MULTI_PAXOS ? MULTI_PAXOS : RAFT;
  }
}

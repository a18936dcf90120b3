package io.quorate.protocol.raft;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Counts the answers to a request for votes or pre-votes.
final class VoteCount {
  private final Configuration configuration;
  private final Set<NodeId> granted = new LinkedHashSet<>();
  private final Set<NodeId> refused = new LinkedHashSet<>();

  VoteCount(Configuration configuration) {
    this.configuration = configuration;
  }

  /// A grant overrides an earlier refusal, which may have answered an earlier request.
  void count(NodeId voter, boolean grants) {
    if (grants) {
      granted.add(voter);
      refused.remove(voter);
    } else if (!granted.contains(voter)) {
      refused.add(voter);
    }
  }

  List<NodeId> supporters() {
    return List.copyOf(granted);
  }

  boolean isWon() {
    return configuration.isQuorum(granted::contains);
  }

  boolean isLost() {
    return configuration.isQuorum(refused::contains);
  }
}

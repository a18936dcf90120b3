package io.quorate.server.keyspace.hosting;

import io.quorate.protocol.NodeId;
import java.util.Collection;
import java.util.function.Consumer;

/// Chooses the members for a new keyspace that is not on all members.
@FunctionalInterface
public interface FounderChoice {
  /// @param reply receives at most `replicas` members
  void choose(int replicas, Consumer<Collection<NodeId>> reply);
}

package io.quorate.runtime.event;

import io.quorate.protocol.NodeId;
import java.util.Optional;

/// Names of groups and nodes, which the log shows next to their numbers. Called by several threads,
/// the node's among them, so an answer must not wait for anything.
public interface EventNames {
  /// For an application that has no names.
  EventNames NONE =
      new EventNames() {
        @Override
        public Optional<String> group(long group) {
          return Optional.empty();
        }

        @Override
        public Optional<String> node(NodeId node) {
          return Optional.empty();
        }
      };

  /// What a group stores, such as `keyspace orders`.
  Optional<String> group(long group);

  Optional<String> node(NodeId node);
}

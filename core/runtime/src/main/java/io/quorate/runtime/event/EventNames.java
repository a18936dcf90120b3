package io.quorate.runtime.event;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.protocol.NodeId;
import java.util.Optional;
import org.apiguardian.api.API;

/// Names of groups and nodes, which the log shows next to their numbers. Called by several threads,
/// the node's among them, so an answer must not wait for anything.
@API(status = STABLE)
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

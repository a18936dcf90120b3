package io.quorate.server.keyspace;

import io.quorate.protocol.Engine;
import io.quorate.runtime.ReplicaStatus;
import java.util.Optional;

/// Status of this server's replica of one group.
///
/// @param keyspace name of the keyspace that the group stores; empty for internal groups
record GroupHealth(long group, Optional<String> keyspace, ReplicaStatus status) {
  /// Whether this server counts for the group's quorum.
  boolean votes() {
    Engine.Status engine = status.engine();
    return engine.configuration().isVoter(engine.self());
  }

  /// Whether this server has applied what was committed when it started, the members included.
  /// Until then it cannot acknowledge new commands: it may still fetch a snapshot.
  boolean hasCaughtUp() {
    Engine.Status engine = status.engine();
    return engine.configurationIndex() <= engine.commitIndex()
        && !engine.configuration().isJoint()
        && (engine.leads() || status.currentAt() > status.hostedAt());
  }
}

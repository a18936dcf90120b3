package io.quorate.simulator.server.inprocess;

import io.quorate.kv.tree.NodeStat;
import io.quorate.zookeeper.client.NodeSession;
import java.util.Optional;

/// What a server sends to one of ZooKeeper's clients.
public sealed interface NodeMessage {
  /// The connection is attached to a session.
  record Attached(NodeSession session) implements NodeMessage {}

  /// The session has ended.
  record Ended() implements NodeMessage {}

  /// The answer to a request.
  ///
  /// @param error 0 if there is none
  /// @param data those of the node, if the client has asked for them
  record Answer(int number, long zxid, int error, String data, Optional<NodeStat> stat)
      implements NodeMessage {}

  /// A watch reports a change.
  record Event(String path) implements NodeMessage {}
}

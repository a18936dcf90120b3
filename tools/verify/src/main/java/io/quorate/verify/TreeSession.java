package io.quorate.verify;

import io.quorate.bytes.Bytes;
import io.quorate.client.Endpoint;
import io.quorate.client.Failure;
import io.quorate.client.Outcome;
import io.quorate.kv.tree.TreeError;
import io.quorate.zookeeper.client.NodeReply;
import io.quorate.zookeeper.client.NodeRequest;
import io.quorate.zookeeper.client.ZooKeeperClient;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/// What trials do in a session with a server that speaks ZooKeeper's protocol.
final class TreeSession implements AutoCloseable {
  private static final Failure REFUSED = new Failure("FAILED_PRECONDITION", "refused");

  /// @param version counts the changes of the data
  record Node(String data, int version) {}

  private final ZooKeeperClient client;

  /// @param timeout for each answer
  TreeSession(Endpoint server, Duration timeout) throws IOException {
    this.client = new ZooKeeperClient(server, timeout, 0).awaitSession();
  }

  /// Creates a node, unless it exists.
  ///
  /// @throws IOException if there is no answer, or the node is refused
  void create(String path, String data) throws IOException {
    NodeReply reply = client.call(NodeRequest.create(path, Bytes.utf8(data)));
    if (!reply.is(TreeError.OK) && !reply.is(TreeError.NODE_EXISTS)) {
      throw new IOException("%s cannot be created: error %d".formatted(path, reply.error()));
    }
  }

  /// What the server knows about a node.
  ///
  /// @throws IOException if there is no answer, or no node
  Node get(String path) throws IOException {
    NodeReply reply = client.call(NodeRequest.getData(path));
    if (!reply.is(TreeError.OK)) {
      throw new IOException("%s cannot be read: error %d".formatted(path, reply.error()));
    }
    return new Node(reply.record().string(), reply.record().stat().version());
  }

  /// Changes a node.
  ///
  /// @param version of the data that it has now, or -1 for any
  /// @return unknown if there is no answer. Then the session is of no use any more
  Outcome<Boolean> set(String path, String data, int version) {
    try {
      NodeReply reply =
          client.call(NodeRequest.setData(path, Optional.of(Bytes.utf8(data)), version));
      return reply.is(TreeError.OK) ? new Outcome.Done<>(true) : new Outcome.Failed<>(REFUSED);
    } catch (IOException e) {
      return new Outcome.Unknown<>(new Failure("UNAVAILABLE", String.valueOf(e.getMessage())));
    }
  }

  @Override
  public void close() {
    client.close();
  }
}

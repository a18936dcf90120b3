package io.quorate.migrate.zookeeper;

import io.quorate.bytes.Bytes;
import io.quorate.kv.tree.Acl;
import io.quorate.kv.tree.NodeStat;
import io.quorate.kv.tree.TreeError;
import io.quorate.migrate.etcd.MigrationException;
import io.quorate.zookeeper.client.NodeReply;
import io.quorate.zookeeper.client.NodeRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Reads many nodes at once.
final class NodeReader {
  private final TreeConnection connection;

  NodeReader(TreeConnection connection) {
    this.connection = connection;
  }

  /// @param children whether to read their names, too
  /// @return what was found, in the order of the paths
  List<FoundNode> read(List<String> paths, boolean children)
      throws IOException, InterruptedException {
    List<CompletableFuture<NodeReply>> data = new ArrayList<>();
    List<CompletableFuture<NodeReply>> acl = new ArrayList<>();
    List<CompletableFuture<NodeReply>> names = new ArrayList<>();
    for (String relative : paths) {
      String path = connection.chroot().absolute(relative);
      data.add(connection.send(NodeRequest.getData(path)));
      acl.add(connection.send(NodeRequest.getAcl(path)));
      if (children) {
        names.add(connection.send(NodeRequest.getChildren(path)));
      }
    }
    List<FoundNode> found = new ArrayList<>();
    for (int i = 0; i < paths.size(); i++) {
      List<NodeReply> answers = new ArrayList<>();
      answers.add(connection.await(data.get(i)));
      answers.add(connection.await(acl.get(i)));
      if (children) {
        answers.add(connection.await(names.get(i)));
      }
      found.add(found(paths.get(i), answers));
    }
    return found;
  }

  private static FoundNode found(String path, List<NodeReply> answers) throws IOException {
    if (answers.stream().anyMatch(each -> each.is(TreeError.NO_NODE))) {
      return new FoundNode.Missing();
    } else if (answers.stream().anyMatch(each -> each.is(TreeError.NO_AUTH))) {
      return new FoundNode.Hidden();
    }
    for (NodeReply each : answers) {
      if (each.is(TreeError.BAD_ARGUMENTS)) {
        throw new MigrationException(
            "%s or the list of its children is longer than an answer may be: start that server with a larger limit (jute.maxbuffer)"
                .formatted(path));
      } else if (!each.is(TreeError.OK)) {
        throw new MigrationException("%s cannot be read: error %d".formatted(path, each.error()));
      }
    }
    Optional<Bytes> data = answers.get(0).record().buffer();
    NodeStat stat = answers.get(0).record().stat();
    List<Acl> acl = answers.get(1).record().acl();
    List<String> children = answers.size() > 2 ? answers.get(2).record().strings() : List.of();
    return new FoundNode.Present(data, stat, acl, children);
  }
}

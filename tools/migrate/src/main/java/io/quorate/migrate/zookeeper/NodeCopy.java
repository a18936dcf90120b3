package io.quorate.migrate.zookeeper;

import io.quorate.bytes.Bytes;
import io.quorate.kv.tree.Acl;
import io.quorate.kv.tree.TreeChange;
import io.quorate.kv.tree.TreeChange.Mode;
import io.quorate.kv.tree.TreeError;
import io.quorate.kv.tree.TreePath;
import io.quorate.migrate.etcd.MigrationException;
import io.quorate.migrate.zookeeper.NotCopied.Reason;
import io.quorate.zookeeper.client.NodeReply;
import io.quorate.zookeeper.client.NodeRequest;
import io.quorate.zookeeper.wire.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Makes nodes of the target equal to those of the source: data, permissions, and the next sequence
/// number of children.
final class NodeCopy {
  /// How many nodes are read or written at once.
  static final int BATCH = 200;

  /// The type of a failed part of a `multi`.
  private static final int NO_OPERATION = -1;

  /// Creations in a request. With the longest usual paths it stays below ZooKeeper's 1 MB.
  private static final int CREATIONS = 1000;

  private record Write(NodeRequest request, String path, CompletableFuture<NodeReply> answer) {}

  private final TreeConnection source;
  private final TreeConnection target;
  private final NodeReader sourceNodes;
  private final NodeReader targetNodes;
  private final OtherChanges others;
  private final NotCopied notCopied;

  /// The zxids of changes that were made here.
  private final Set<Long> ownZxids = new HashSet<>();

  /// How many more children the source has created than the target, for each node.
  private final Map<String, Long> missingCreations = new HashMap<>();

  private long changes;

  NodeCopy(TreeConnection source, TreeConnection target, OtherChanges others, NotCopied notCopied) {
    this.source = source;
    this.target = target;
    this.sourceNodes = new NodeReader(source);
    this.targetNodes = new NodeReader(target);
    this.others = others;
    this.notCopied = notCopied;
  }

  /// How many differences were found until now.
  long changes() {
    return changes;
  }

  /// Whether a change of the target was made here.
  boolean isOwn(long zxid) {
    return ownZxids.contains(zxid);
  }

  /// Forgets the changes whose events have arrived.
  void forgetOwn() {
    ownZxids.clear();
  }

  /// @param paths nodes after those that contain them
  /// @param withChildren whether to find the children, too
  /// @return the children on both sides
  Set<String> copy(List<String> paths, boolean withChildren)
      throws IOException, InterruptedException {
    List<FoundNode> wanted = sourceNodes.read(paths, withChildren);
    List<FoundNode> present = targetNodes.read(paths, withChildren);
    Set<String> children = new HashSet<>();
    List<Write> writes = new ArrayList<>();
    List<String> superfluous = new ArrayList<>();
    for (int i = 0; i < paths.size(); i++) {
      String path = paths.get(i);
      notCopied.remove(path);
      if (target.chroot().isReserved(path)) {
        if (!(wanted.get(i) instanceof FoundNode.Missing)) {
          notCopied.add(Reason.RESERVED, path);
        }
        continue;
      }
      switch (wanted.get(i)) {
        case FoundNode.Missing() when path.equals(TreePath.ROOT) ->
            throw missingRoot(source.chroot());
        case FoundNode.Present node when node.isEphemeral() -> {
          notCopied.add(Reason.EPHEMERAL, path);
          addIfPresent(path, present.get(i), superfluous);
        }
        case FoundNode.Present node when node.hidesPermissions() ->
            notCopied.add(Reason.HIDDEN, path);
        case FoundNode.Present node -> {
          write(path, node, present.get(i), writes);
          node.children().forEach(name -> children.add(TreePath.child(path, name)));
          if (present.get(i) instanceof FoundNode.Present old) {
            old.children().forEach(name -> children.add(TreePath.child(path, name)));
          }
        }
        case FoundNode.Hidden() -> notCopied.add(Reason.HIDDEN, path);
        case FoundNode.Missing() -> addIfPresent(path, present.get(i), superfluous);
      }
    }
    finish(writes);
    delete(superfluous);
    return children;
  }

  static MigrationException missingRoot(Chroot source) {
    return new MigrationException(
        "the source has no znode %s: check the chroot in --from-zookeeper"
            .formatted(source.path()));
  }

  private void addIfPresent(String path, FoundNode present, List<String> superfluous) {
    if (!(present instanceof FoundNode.Missing)) {
      superfluous.add(path);
    }
  }

  private void write(String path, FoundNode.Present wanted, FoundNode present, List<Write> writes)
      throws IOException {
    String absolute = target.chroot().absolute(path);
    long created = 0;
    switch (present) {
      case FoundNode.Missing() ->
          writes.add(send(path, creation(absolute, wanted.data(), wanted.acl())));
      case FoundNode.Hidden() -> {
        notCopied.add(Reason.REFUSED, path);
        return;
      }
      case FoundNode.Present old -> {
        others.check(path, old.stat());
        created = old.childrenCreated();
        if (!old.data().equals(wanted.data())) {
          writes.add(
              send(path, NodeRequest.setData(absolute, wanted.data(), TreeChange.ANY_VERSION)));
        }
        if (!old.acl().equals(wanted.acl())) {
          writes.add(send(path, NodeRequest.setAcl(absolute, wanted.acl())));
        }
      }
    }
    if (wanted.childrenCreated() > created) {
      missingCreations.put(path, wanted.childrenCreated() - created);
    } else {
      missingCreations.remove(path);
    }
  }

  private Write send(String path, NodeRequest request) throws IOException {
    return new Write(request, path, target.send(request));
  }

  private static NodeRequest creation(String path, Optional<Bytes> data, List<Acl> acl) {
    return NodeRequest.create(path, data, acl, Mode.PERSISTENT);
  }

  private void finish(List<Write> writes) throws IOException, InterruptedException {
    for (Write each : writes) {
      NodeReply answer = target.await(each.answer);
      if (answer.is(TreeError.OK)) {
        changed(answer);
        if (each.request.operation() == Operation.CREATE) {
          countCreation(each.path);
        }
      } else if (!answer.is(TreeError.NO_NODE) || notCopied.containsParentOf(each.path)) {
        notCopied.add(Reason.of(answer.error()), each.path);
      } else {
        changes++; // The node that contains it has just been deleted, or follows with its events.
      }
    }
  }

  private void countCreation(String path) {
    if (!path.equals(TreePath.ROOT)) {
      missingCreations.computeIfPresent(TreePath.parent(path), (_, missing) -> missing - 1);
    }
  }

  private void changed(NodeReply answer) {
    changes++;
    ownZxids.add(answer.zxid());
  }

  /// Deletes nodes and all below them.
  private void delete(List<String> roots) throws IOException, InterruptedException {
    List<String> all = new ArrayList<>(roots);
    for (int first = 0; first < all.size(); ) {
      List<String> batch = List.copyOf(all.subList(first, Math.min(all.size(), first + BATCH)));
      first += batch.size();
      List<FoundNode> found = targetNodes.read(batch, true);
      for (int i = 0; i < batch.size(); i++) {
        if (found.get(i) instanceof FoundNode.Present node) {
          others.check(batch.get(i), node.stat());
          for (String name : node.children()) {
            all.add(TreePath.child(batch.get(i), name));
          }
        }
      }
    }
    List<String> deepestFirst = all.stream().distinct().sorted().toList().reversed();
    for (int first = 0; first < deepestFirst.size(); first += BATCH) {
      List<Write> deletions = new ArrayList<>();
      for (String path :
          deepestFirst.subList(first, Math.min(deepestFirst.size(), first + BATCH))) {
        missingCreations.remove(path);
        deletions.add(send(path, NodeRequest.delete(target.chroot().absolute(path))));
      }
      for (Write each : deletions) {
        NodeReply answer = target.await(each.answer);
        if (answer.is(TreeError.OK)) {
          changed(answer);
        } else if (!answer.is(TreeError.NO_NODE)) {
          notCopied.add(Reason.NOT_DELETED, each.path);
        }
      }
    }
  }

  /// Lets the next sequence numbers follow those of the source. Clients use them as unique ids, so
  /// none may come again. Only creations raise them, so children are created and deleted.
  void raiseSequenceNumbers() throws IOException, InterruptedException {
    // The source may have counted these already. Their events will bring them and their parents.
    for (String path : source.pendingCreations()) {
      countCreation(path);
      changes++;
    }
    for (Map.Entry<String, Long> each : missingCreations.entrySet()) {
      for (long left = each.getValue(); left > 0; left -= CREATIONS) {
        int count = (int) Math.min(left, CREATIONS);
        String path = TreePath.child(target.chroot().absolute(each.getKey()), "quorate-migration");
        List<NodeRequest> pair =
            List.of(creation(path, Optional.empty(), List.of(Acl.OPEN)), NodeRequest.delete(path));
        NodeReply answer =
            target.call(
                NodeRequest.multi(
                    Collections.nCopies(count, pair).stream().flatMap(List::stream).toList()));
        if (isFailed(answer)) {
          notCopied.add(Reason.SEQUENCE, each.getKey());
          break;
        }
        changed(answer);
        source.call(NodeRequest.exists("/")); // keeps it alive
      }
    }
    missingCreations.clear();
  }

  /// A failed multi has no error of its own, only its parts do.
  private static boolean isFailed(NodeReply multi) throws IOException {
    return !multi.is(TreeError.OK) || multi.record().int32() == NO_OPERATION;
  }
}

package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Executes a [Command.RestoreNodes]. Clients may have changed the tree since the [SubtreePlan] was
/// made, so the rules are enforced here: counters only rise, ephemeral znodes stay, every znode has
/// a parent, and no existing znode outside the subtree is written. No stored value is read.
final class SubtreeRestore {
  private final TreeStore store;
  private final Command.RestoreNodes command;
  private final Subtree subtree;

  SubtreeRestore(TreeStore store, Command.RestoreNodes command) {
    this.store = store;
    this.command = command;
    this.subtree = new Subtree(command.root());
  }

  KvResponse.ChangeTree execute() {
    raiseCounter(subtree.bumpKey(), command.bump());
    List<TreeAnswer> answers = new ArrayList<>();
    command.nodes().forEach(node -> answers.add(finish(restore(node))));
    command.deletions().forEach(path -> answers.add(finish(delete(path))));
    return new KvResponse.ChangeTree(store.lastRevision(), answers);
  }

  /// Each znode has a zxid of its own. A client that loses its connection between two events then
  /// gets the second one when it sets its watches again.
  private TreeAnswer finish(TreeError error) {
    store.finishRevision();
    TreeResult result =
        error == TreeError.OK ? new TreeResult.Done() : new TreeResult.Failed(error);
    return new TreeAnswer(store.lastRevision(), List.of(result));
  }

  private TreeError restore(RestoredNode wanted) {
    String path = wanted.path();
    boolean isInside = subtree.contains(path);
    if (!TreePath.isValid(path) || !(isInside || subtree.isBelow(path))) {
      return TreeError.BAD_ARGUMENTS;
    }
    Node node = Nodes.find(path, store);
    if (node == null) {
      return create(wanted);
    }
    if (node.isEphemeral() || !isInside) {
      return TreeError.NODE_EXISTS;
    }
    if (!wanted.keepsData()) {
      writeData(wanted);
    }
    writeAttributes(node, wanted);
    raiseSequence(wanted);
    return TreeError.OK;
  }

  /// Watches and backups recognize a new key by its version 1. So the znode is created empty, and
  /// gets its data and its version with a second write of the same zxid.
  private TreeError create(RestoredNode wanted) {
    KeyValue parent = store.find(TreeKeys.node(TreePath.parent(wanted.path())));
    if (parent == null || wanted.keepsData()) {
      return TreeError.NO_NODE;
    }
    if (parent.lease() != 0) {
      return TreeError.NO_CHILDREN_FOR_EPHEMERALS;
    }
    Attributes attributes = wanted.attributes(wanted.floor().aclVersion());
    Nodes.create(TreeKeys.node(wanted.path()), NodeValue.EMPTY, 0, attributes, store);
    store.put(TreeKeys.childCreated(parent.key()), Bytes.EMPTY, 0);
    writeData(wanted);
    raiseSequence(wanted);
    return TreeError.OK;
  }

  private void writeData(RestoredNode wanted) {
    write(
        TreeKeys.node(wanted.path()),
        new NodeValue(command.time(), wanted.data()).encode(),
        NodeValue.EMPTY.encode(),
        Integer.toUnsignedLong(wanted.floor().version()) + 1);
  }

  /// A version jumps only after another write of the key in the same revision. That is how the
  /// check of an archive tells a jump from lost changes.
  ///
  /// @param placeholder the value of that other write
  private void write(Bytes key, Bytes value, Bytes placeholder, long floor) {
    KeyValue old = Objects.requireNonNull(store.find(key));
    if (floor > old.version() + 1 && old.modRevision() < store.nextRevision()) {
      store.put(key, placeholder, 0);
    }
    store.putWithVersion(key, value, Math.max(versionOf(key) + 1, floor));
  }

  private void writeAttributes(Node node, RestoredNode wanted) {
    Attributes old = node.attributes();
    int next = old.aclVersion() + (old.fullAcl().equals(wanted.acl()) ? 0 : 1);
    int floor = wanted.floor().aclVersion();
    Attributes attributes =
        wanted.attributes(Integer.compareUnsigned(next, floor) < 0 ? floor : next);
    if (attributes.equals(old)) {
      return;
    }
    store.delete(TreeKeys.attributes(node.key(), old));
    store.put(TreeKeys.attributes(node.key(), attributes), Bytes.EMPTY, 0);
    if (attributes.kind() == Attributes.Kind.NORMAL) {
      store.delete(TreeKeys.unused(node.key()));
    } else {
      store.put(TreeKeys.unused(node.key()), Bytes.EMPTY, 0);
    }
  }

  /// Both counters rise alike, because their difference is the number of children.
  private void raiseSequence(RestoredNode wanted) {
    Bytes key = TreeKeys.node(wanted.path());
    Bytes created = TreeKeys.childCreated(key);
    Bytes deleted = TreeKeys.childDeleted(key);
    long children = versionOf(created) - versionOf(deleted);
    long floor = Integer.toUnsignedLong(wanted.floor().childrenCreated());
    raiseCounter(created, floor);
    raiseCounter(deleted, floor - children);
  }

  private void raiseCounter(Bytes key, long floor) {
    if (floor > 0 && versionOf(key) == 0) {
      store.put(key, Bytes.EMPTY, 0);
    }
    if (versionOf(key) < floor) {
      write(key, Bytes.EMPTY, Bytes.EMPTY, floor);
    }
  }

  private long versionOf(Bytes key) {
    KeyValue found = store.find(key);
    return found == null ? 0 : found.version();
  }

  private TreeError delete(String path) {
    if (!subtree.contains(path)) {
      return TreeError.BAD_ARGUMENTS;
    }
    Node node = Nodes.find(path, store);
    if (node == null) {
      return TreeError.OK;
    }
    if (node.isEphemeral()) {
      return TreeError.NODE_EXISTS;
    }
    if (node.childCount() > 0) {
      return TreeError.NOT_EMPTY;
    }
    Nodes.delete(node.key(), store);
    return TreeError.OK;
  }
}

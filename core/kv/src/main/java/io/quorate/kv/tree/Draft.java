package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The nodes that a request has read and changed so far. The store changes only when all of the
/// request has succeeded, so that a request that fails leaves no trace.
///
/// The order of the checks is that of ZooKeeper, because clients get the first error.
final class Draft {
  private static final long TTL_MAX = (1L << 40) - 1;
  private static final int SEQUENCE_LENGTH = 10;

  /// A short request can name many nodes with long ACLs. Beyond this length, these are not kept.
  private static final int ATTRIBUTE_BYTES_MAX = 2 << 20;

  private final TreeStore store;
  private final Command.ChangeTree client;
  private final long zxid;

  /// The nodes that were looked for; without a value if they do not exist.
  private final TreeMap<String, Optional<Node>> nodes = new TreeMap<>();

  private final List<Runnable> writes = new ArrayList<>();
  private long attributeBytes;

  Draft(TreeStore store, Command.ChangeTree client) {
    this.store = store;
    this.client = client;
    this.zxid = store.nextRevision();
  }

  /// Changes the store.
  void write() {
    writes.forEach(Runnable::run);
  }

  TreeResult execute(TreeChange change) {
    return switch (change) {
      case TreeChange.Create create -> create(create);
      case TreeChange.Delete delete -> delete(delete);
      case TreeChange.SetData setData -> setData(setData);
      case TreeChange.SetAcl setAcl -> setAcl(setAcl);
      case TreeChange.Check check -> check(check);
    };
  }

  private @Nullable Node find(String path) {
    return nodes.computeIfAbsent(path, _ -> Optional.ofNullable(read(path))).orElse(null);
  }

  private @Nullable Node read(String path) {
    Node node = Nodes.find(path, store);
    if (node != null) {
      attributeBytes += node.attributesLength();
      if (attributeBytes > ATTRIBUTE_BYTES_MAX) {
        node.forgetAttributes(store);
      }
    }
    return node;
  }

  private static TreeResult failed(TreeError error) {
    return new TreeResult.Failed(error);
  }

  private static boolean fits(int version, int expected) {
    return expected == TreeChange.ANY_VERSION || expected == version;
  }

  /// Continues with a node if it exists and the client may do this with it.
  private TreeResult with(String path, int permission, Function<Node, TreeResult> change) {
    Node node = find(path);
    if (node == null) {
      return failed(TreeError.NO_NODE);
    }
    return Permissions.allow(node.attributes().acl(), permission, client.identities())
        ? change.apply(node)
        : failed(TreeError.NO_AUTH);
  }

  /// @param bytes asked for only if there are quotas
  private boolean exceedsQuota(String path, int nodes, LongSupplier bytes) {
    return client.hasQuotas()
        && store.hasQuotas()
        && Quotas.forbid(path, nodes, bytes.getAsLong(), store);
  }

  // ---- creations

  private TreeResult create(TreeChange.Create create) {
    if (!hasValidTtl(create) || !TreePath.hasParent(create.path())) {
      return failed(TreeError.BAD_ARGUMENTS);
    }
    return Permissions.resolve(create.acl(), client.identities())
        .map(acl ->
            with(TreePath.parent(create.path()), Acl.CREATE, parent -> create(create, parent, acl)))
        .orElse(failed(TreeError.INVALID_ACL));
  }

  private static boolean hasValidTtl(TreeChange.Create create) {
    return !create.mode().hasTtl() || (create.ttlMillis() > 0 && create.ttlMillis() <= TTL_MAX);
  }

  private TreeResult create(TreeChange.Create create, Node parent, List<Acl> acl) {
    String path =
        create.mode().isSequential() ? create.path() + sequenceNumber(parent) : create.path();
    if (!TreePath.isValid(path)) {
      return failed(TreeError.BAD_ARGUMENTS);
    }
    if (find(path) != null) {
      return failed(TreeError.NODE_EXISTS);
    }
    if (parent.isEphemeral()) {
      return failed(TreeError.NO_CHILDREN_FOR_EPHEMERALS);
    }
    if (exceedsQuota(path, 1, () -> create.data().map(Bytes::length).orElse(0))) {
      return failed(TreeError.QUOTA_EXCEEDED);
    }
    long owner = create.mode().isEphemeral() ? client.session() : 0;
    Node node =
        new Node(path, new KeyValue(TreeKeys.node(path), Bytes.EMPTY, zxid, zxid, 1, owner));
    Attributes attributes = Attributes.of(create, client.time(), acl);
    NodeValue value = new NodeValue(client.time(), create.data());
    node.setAttributes(attributes);
    node.setValue(value);
    nodes.put(path, Optional.of(node));
    parent.childCreated(zxid);
    writes.add(() -> Nodes.create(node.key(), value, owner, attributes, store));
    writes.add(() -> Quotas.written(node.key(), value, client.hasQuotas(), store));
    writes.add(() -> store.put(TreeKeys.childCreated(parent.key()), Bytes.EMPTY, 0));
    return new TreeResult.Created(path, node.stat(value));
  }

  /// A number of ten characters, which becomes negative after 2^31 children.
  private static String sequenceNumber(Node parent) {
    int number = (int) parent.childrenCreated();
    String digits = Long.toString(Math.abs((long) number));
    String sign = number < 0 ? "-" : "";
    return sign
        + "0".repeat(Math.max(0, SEQUENCE_LENGTH - sign.length() - digits.length()))
        + digits;
  }

  // ---- other changes

  private TreeResult delete(TreeChange.Delete delete) {
    String path = delete.path();
    return TreePath.hasParent(path) && !ReservedNodes.contains(path)
        ? with(TreePath.parent(path), Acl.DELETE, parent -> delete(delete, parent))
        : failed(TreeError.BAD_ARGUMENTS);
  }

  private TreeResult delete(TreeChange.Delete delete, Node parent) {
    Node node = find(delete.path());
    if (node == null) {
      return failed(TreeError.NO_NODE);
    }
    if (!fits(node.version(), delete.version())) {
      return failed(TreeError.BAD_VERSION);
    }
    if (node.childCount() > 0) {
      return failed(TreeError.NOT_EMPTY);
    }
    nodes.put(delete.path(), Optional.empty());
    parent.childDeleted(zxid);
    writes.add(() -> Nodes.delete(node.key(), store));
    return new TreeResult.Done();
  }

  private TreeResult setData(TreeChange.SetData change) {
    return TreePath.isValid(change.path())
        ? with(change.path(), Acl.WRITE, node -> setData(change, node))
        : failed(TreeError.BAD_ARGUMENTS);
  }

  private TreeResult setData(TreeChange.SetData change, Node node) {
    if (exceedsQuota(
        node.path(),
        0,
        () -> change.data().map(Bytes::length).orElse(0) - node.dataLength(store))) {
      return failed(TreeError.QUOTA_EXCEEDED);
    }
    if (!fits(node.version(), change.version())) {
      return failed(TreeError.BAD_VERSION);
    }
    NodeValue value = new NodeValue(client.time(), change.data());
    node.dataChanged(zxid);
    node.setValue(value);
    writes.add(() -> store.put(node.key(), value.encode(), node.owner()));
    writes.add(() -> Quotas.written(node.key(), value, client.hasQuotas(), store));
    return new TreeResult.Changed(node.stat(value));
  }

  private TreeResult setAcl(TreeChange.SetAcl change) {
    if (!TreePath.isValid(change.path())) {
      return failed(TreeError.BAD_ARGUMENTS);
    }
    return Permissions.resolve(change.acl(), client.identities())
        .map(acl -> with(change.path(), Acl.ADMIN, node -> setAcl(change, node, acl)))
        .orElse(failed(TreeError.INVALID_ACL));
  }

  private TreeResult setAcl(TreeChange.SetAcl change, Node node, List<Acl> acl) {
    Attributes old = node.attributes();
    if (!fits(old.aclVersion(), change.version())) {
      return failed(TreeError.BAD_VERSION);
    }
    Attributes attributes = old.withAcl(acl);
    node.setAttributes(attributes);
    writes.add(() -> store.delete(TreeKeys.attributes(node.key(), old)));
    writes.add(() -> store.put(TreeKeys.attributes(node.key(), attributes), Bytes.EMPTY, 0));
    return new TreeResult.Changed(node.stat(node.value(store)));
  }

  private TreeResult check(TreeChange.Check check) {
    return TreePath.isValid(check.path())
        ? with(
            check.path(),
            Acl.READ,
            node ->
                fits(node.version(), check.version())
                    ? new TreeResult.Done()
                    : failed(TreeError.BAD_VERSION))
        : failed(TreeError.BAD_ARGUMENTS);
  }
}

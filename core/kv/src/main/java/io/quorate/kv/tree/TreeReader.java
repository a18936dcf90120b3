package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads nodes from a store or a view of one, with the rules of ZooKeeper.
///
/// Data may be in files. A read of a view waits for them, and fails like other reads of the view if
/// they are damaged ([io.quorate.kv.UnavailableValueException],
/// [io.quorate.kv.LostValueException]). [#takesLong] tells whether a read should be left to another
/// thread.
public final class TreeReader {
  /// To list so many children takes some milliseconds.
  private static final int MANY_CHILDREN = 1_000;

  /// The memory of a path in a list besides its length.
  private static final int PATH_BYTES = 48;

  private final TreeSource store;

  /// See [io.quorate.kv.state.KvStore#nodes] and [io.quorate.kv.state.KvView#nodes].
  public TreeReader(TreeSource store) {
    this.store = store;
  }

  // ---- what clients ask for

  /// Whether a read of a node has to wait for a disk, or lists many children.
  public boolean takesLong(String path, boolean listsChildren) {
    Bytes key = TreeKeys.node(path);
    if (!store.isInMemory(key) || !store.isInMemory(TreeKeys.first(key))) {
      return true;
    }
    Node node = listsChildren ? find(path) : null;
    return node != null
        && (node.childCount() > MANY_CHILDREN || !store.isInMemory(TreeKeys.firstChild(path)));
  }

  /// Reads the data of a node.
  public TreeRead data(String path, List<Identity> identities) {
    return read(
        path,
        Acl.READ,
        identities,
        node -> {
          NodeValue value = value(node);
          return new TreeRead.Data(value.data(), node.stat(value));
        });
  }

  /// Reads whether a node exists, and its numbers.
  public TreeRead stat(String path, List<Identity> identities) {
    return read(path, Acl.READ, identities, node -> new TreeRead.Stat(node.stat(value(node))));
  }

  /// Reads the permissions of a node. Only a client that may change them sees the hashes of
  /// passwords.
  public TreeRead acl(String path, List<Identity> identities) {
    return read(
        path,
        Acl.READ | Acl.ADMIN,
        identities,
        node -> {
          List<Acl> acl = node.attributes().fullAcl();
          boolean isAdmin = Permissions.allow(acl, Acl.ADMIN, identities);
          return new TreeRead.Permissions(
              isAdmin ? acl : Permissions.withoutHashes(acl), node.stat(value(node)));
        });
  }

  /// Reads the names of a node's children.
  public TreeRead children(String path, List<Identity> identities) {
    return children(path, identities, Long.MAX_VALUE);
  }

  /// As [#children(String, List)], but the list ends with the name that makes it too long.
  ///
  /// @param lengthMax for all names in UTF-8, and four more bytes for each
  public TreeRead children(String path, List<Identity> identities, long lengthMax) {
    return read(
        path,
        Acl.READ,
        identities,
        node -> new TreeRead.Children(childrenOf(path, lengthMax), node.stat(value(node))));
  }

  /// Counts all nodes below a node.
  public TreeRead countDescendants(String path, List<Identity> identities) {
    return read(
        path,
        Acl.READ,
        identities,
        _ -> {
          Bytes first = TreeKeys.firstChild(path);
          long count = store.size(first, TreeKeys.endOfChildren(path)).keys();
          return new TreeRead.Count((int) count);
        });
  }

  /// Returns the ephemeral nodes of a session whose paths begin with `prefix`.
  ///
  /// @param keys those of the session's lease ([io.quorate.kv.state.KvStore#keysOf])
  ///
  /// @return empty if they take more than `bytesMax`
  public static Optional<List<String>> ephemerals(
      Iterable<Bytes> keys, String prefix, long bytesMax) {
    List<String> paths = new ArrayList<>();
    long bytes = 0;
    for (Bytes key : keys) {
      if (TreeKeys.isNode(key) && key.toUtf8().startsWith(prefix)) {
        paths.add(key.toUtf8());
        bytes += PATH_BYTES + key.length();
      }
      if (bytes > bytesMax) {
        return Optional.empty();
      }
    }
    return Optional.of(paths);
  }

  private TreeRead read(
      String path, int permissions, List<Identity> identities, Function<Node, TreeRead> answer) {
    Node node = find(path);
    if (node == null) {
      return new TreeRead.Failed(
          path.indexOf('\0') < 0 ? TreeError.NO_NODE : TreeError.BAD_ARGUMENTS);
    }
    return Permissions.allow(node.attributes().acl(), permissions, identities)
        ? answer.apply(node)
        : new TreeRead.Failed(TreeError.NO_AUTH);
  }

  /// Counts all nodes.
  public long countNodes() {
    Bytes root = TreeKeys.node(TreePath.ROOT);
    return store.size(root, TreeKeys.endOfChildren(TreePath.ROOT)).keys();
  }

  /// Counts the sessions that clients can attach to.
  public long countSessions() {
    return store.size(TreeKeys.SESSIONS, TreeKeys.endOfPrefix(TreeKeys.SESSIONS)).keys();
  }

  /// Whether a session exists and has this password.
  public boolean hasSession(long session, Bytes password) {
    return store.find(TreeKeys.session(session, password)) != null;
  }

  /// Whether a session exists but must not continue, because its client may rely on changes that
  /// the tree has lost. After a recovery that holds for all earlier sessions. After a migration it
  /// holds only for a client that has seen more than was migrated.
  ///
  /// @param seenZxid the last one that the client has seen
  /// @param firstZxid the one with which this cluster took the tree over; 0 if that is not known
  /// @param presentZxid at least the last one that this cluster has given to the client
  public boolean hasLostHistory(
      long session, Bytes password, long seenZxid, long firstZxid, long presentZxid) {
    KeyValue key = store.find(TreeKeys.session(session, password));
    KeyValue marker = store.find(TreeKeys.TREE);
    if (key == null || marker == null) {
      return false;
    }
    long attachment = key.modRevision();
    if (attachment < marker.modRevision()) {
      return marker.version() == Tree.AFTER_LOSS
          || isLaterChange(seenZxid, marker.createRevision());
    }
    return isLaterChange(seenZxid, attachment <= firstZxid ? firstZxid : presentZxid);
  }

  /// After an election, ZooKeeper answers with the first zxid of the epoch, which is in no log.
  private static boolean isLaterChange(long zxid, long last) {
    return zxid > last && (int) zxid != 0;
  }

  // ---- for watches

  /// When a node, its data and its children have changed; empty if it does not exist. This is
  /// always in memory.
  public Optional<NodeZxids> zxids(String path) {
    return Optional.ofNullable(find(path)).map(Node::zxids);
  }

  /// The ACL of a znode; empty if it does not exist, or if everybody may do everything.
  List<Acl> aclOf(String path) {
    Node node = find(path);
    return node == null ? List.of() : node.attributes().acl();
  }

  /// Whether a restore may have dropped changes that a client with this zxid has seen.
  public boolean isLost(long zxid) {
    KeyValue marker = store.find(TreeKeys.TREE);
    return marker != null && marker.createRevision() < zxid && zxid < marker.modRevision();
  }

  /// All quotas, in the order of their paths. Takes time proportional to their number.
  public List<Quota> quotas() {
    List<Quota> quotas = new ArrayList<>();
    visit(
        TreeKeys.QUOTAS,
        key -> {
          String path = TreeKeys.limitedIn(key);
          QuotaLimits limits = QuotaLimits.decode(TreeKeys.limitsIn(key));
          return quotas.add(new Quota(path, limits, QuotaUsage.of(path, store)));
        });
    return quotas;
  }

  // ---- nodes that end by themselves

  /// Whether there are containers, or nodes with a time to live.
  public boolean hasTemporaryNodes() {
    boolean[] isFound = {false};
    visit(
        TreeKeys.UNUSED,
        _ -> {
          isFound[0] = true;
          return false;
        });
    return isFound[0];
  }

  /// Finds containers without their last child, and nodes whose time to live is over. May have to
  /// wait for a disk.
  ///
  /// @param time Unix milliseconds
  /// @param max so many are enough
  public List<UnusedNode> unused(long time, int max) {
    List<UnusedNode> found = new ArrayList<>();
    visit(
        TreeKeys.UNUSED,
        key -> {
          Node node = find(TreeKeys.unusedPath(key));
          if (node != null && isUnused(node, time)) {
            found.add(new UnusedNode(node.path(), node.zxids().last()));
          }
          return found.size() < max;
        });
    return found;
  }

  private boolean isUnused(Node node, long time) {
    Attributes attributes = node.attributes();
    return node.childCount() == 0
        && switch (attributes.kind()) {
          case NORMAL -> false;
          case CONTAINER -> node.childrenCreated() > 0;
          case WITH_TTL ->
              attributes.createdTime() + attributes.ttlMillis() <= time
                  && value(node).modifiedTime() + attributes.ttlMillis() <= time;
        };
  }

  // ---- keys

  private @Nullable Node find(String path) {
    return Nodes.find(path, store);
  }

  private NodeValue value(Node node) {
    return Quotas.shown(node.path(), NodeValue.decode(store.value(node.key())), store);
  }

  private void visit(Bytes prefix, Predicate<Bytes> visitor) {
    store.visit(prefix, TreeKeys.endOfPrefix(prefix), kv -> visitor.test(kv.key()));
  }

  /// Goes through the keys of the children, and jumps over those below a child as soon as it meets
  /// the first one. Siblings may be between them: `/a/x`, `/a/x-1`, `/a/x/y`.
  private List<String> childrenOf(String path, long lengthMax) {
    NameList names = new NameList();
    Bytes end = TreeKeys.endOfChildren(path);
    int start = path.equals(TreePath.ROOT) ? 1 : TreeKeys.node(path).length() + 1;
    Bytes next = TreeKeys.firstChild(path);
    String[] passed = new String[1];
    do {
      passed[0] = "";
      store.visit(
          next,
          end,
          kv -> {
            Bytes encoded = kv.key().slice(start, kv.key().length() - start);
            String name = encoded.toUtf8();
            int slash = name.indexOf('/');
            if (slash < 0) {
              names.append(encoded);
              return names.encodedLength() <= lengthMax;
            }
            passed[0] = name.substring(0, slash);
            return false;
          });
      next = TreeKeys.endOfChildren(TreePath.child(path, passed[0]));
    } while (!passed[0].isEmpty());
    return names;
  }
}

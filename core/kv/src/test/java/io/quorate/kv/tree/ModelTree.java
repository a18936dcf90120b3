package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvError;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// What a [Tree] should do, as simply as possible: a map of nodes that is copied for each request.
final class ModelTree {
  static final class ModelNode {
    Optional<Bytes> data = Optional.of(Bytes.EMPTY);
    List<Acl> acl = List.of(Acl.OPEN);
    boolean isContainer;
    long ttl;
    long czxid;
    long mzxid;
    long pzxid;
    long ctime;
    long mtime;
    int version;
    int aversion;
    int created;
    int deleted;
    long owner;

    ModelNode copy() {
      ModelNode copy = new ModelNode();
      copy.data = data;
      copy.acl = acl;
      copy.isContainer = isContainer;
      copy.ttl = ttl;
      copy.czxid = czxid;
      copy.mzxid = mzxid;
      copy.pzxid = pzxid;
      copy.ctime = ctime;
      copy.mtime = mtime;
      copy.version = version;
      copy.aversion = aversion;
      copy.created = created;
      copy.deleted = deleted;
      copy.owner = owner;
      return copy;
    }
  }

  private record Session(Bytes password, long attachment) {}

  private static final class RefusedException extends Exception {
    private static final long serialVersionUID = 1;
    private final TreeError error;

    RefusedException(TreeError error) {
      super(error.name());
      this.error = error;
    }
  }

  TreeMap<String, ModelNode> nodes = new TreeMap<>();
  private final TreeMap<Long, Session> sessions = new TreeMap<>();
  long revision = 1;

  /// Those of the last command.
  List<NodeEvent> events = new ArrayList<>();

  KvResult apply(Command command) {
    events.clear();
    return switch (command) {
      case Command.AttachTreeSession attach -> attach(attach);
      case Command.ChangeTree change -> change(change);
      case Command.DeleteUnusedNodes unused -> deleteUnused(unused);
      case Command.RevokeLease(var session) -> end(session);
      default -> throw new IllegalArgumentException("not in the model: " + command);
    };
  }

  private KvResult attach(Command.AttachTreeSession attach) {
    Session known = sessions.get(attach.session());
    if (attach.isNew() && known != null) {
      return KvError.LEASE_EXISTS;
    }
    if (!attach.isNew() && (known == null || !known.password.equals(attach.password()))) {
      return KvError.TREE_SESSION_ENDED;
    }
    revision++;
    if (nodes.isEmpty()) {
      for (String path : List.of("/", "/zookeeper", "/zookeeper/quota", "/zookeeper/config")) {
        ModelNode node = new ModelNode();
        node.czxid = revision;
        node.mzxid = revision;
        node.pzxid = revision;
        nodes.put(path, node);
        note(NodeEvent.Type.CREATED, path, List.of());
      }
      nodes.get("/zookeeper/config").acl = List.of(new Acl(Acl.READ, "world", "anyone"));
    }
    sessions.put(attach.session(), new Session(attach.password(), revision));
    return new KvResponse.AttachTreeSession(revision, revision);
  }

  private KvResult end(long session) {
    if (sessions.remove(session) == null) {
      return KvError.LEASE_NOT_FOUND;
    }
    revision++;
    List.copyOf(nodes.keySet()).stream()
        .filter(path -> nodes.get(path).owner == session)
        .forEach(this::remove);
    return new KvResponse.RevokeLease(revision);
  }

  private KvResult deleteUnused(Command.DeleteUnusedNodes unused) {
    revision++;
    int before = nodes.size();
    for (UnusedNode each : unused.nodes()) {
      ModelNode node = nodes.get(each.path());
      if (node != null
          && (node.isContainer || node.ttl > 0)
          && childrenOf(each.path()).isEmpty()
          && Math.max(node.mzxid, node.pzxid) == each.zxid()) {
        remove(each.path());
      }
    }
    revision -= before == nodes.size() ? 1 : 0;
    return new KvResponse.DeleteUnusedNodes(revision);
  }

  private void note(NodeEvent.Type type, String path, List<Acl> acl) {
    events.add(
        new NodeEvent(type, path, revision, acl.equals(List.of(Acl.OPEN)) ? List.of() : acl));
  }

  private void remove(String path) {
    note(NodeEvent.Type.DELETED, path, nodes.remove(path).acl);
    ModelNode parent = nodes.get(parentOf(path));
    parent.deleted++;
    parent.pzxid = revision;
  }

  // ---- changes

  private KvResult change(Command.ChangeTree change) {
    Session session = sessions.get(change.session());
    if (session == null || session.attachment != change.attachment()) {
      return KvError.TREE_SESSION_ENDED;
    }
    List<TreeAnswer> answers = new ArrayList<>();
    for (TreeRequest request : change.requests()) {
      answers.add(execute(request, change));
    }
    return new KvResponse.ChangeTree(revision, answers);
  }

  private TreeAnswer execute(TreeRequest request, Command.ChangeTree client) {
    TreeMap<String, ModelNode> before = new TreeMap<>();
    nodes.forEach((path, node) -> before.put(path, node.copy()));
    revision++;
    int eventsBefore = events.size();
    List<TreeResult> results = new ArrayList<>();
    for (TreeChange change : request.changes()) {
      try {
        results.add(execute(change, client));
      } catch (RefusedException e) {
        nodes = before;
        events.subList(eventsBefore, events.size()).clear();
        revision--;
        TreeResult[] failed = new TreeResult[request.changes().size()];
        Arrays.fill(failed, new TreeResult.Failed(TreeError.RUNTIME_INCONSISTENCY));
        Arrays.fill(failed, 0, results.size(), new TreeResult.Failed(TreeError.OK));
        failed[results.size()] = new TreeResult.Failed(e.error);
        return new TreeAnswer(revision, List.of(failed));
      }
    }
    revision -= request.changes().stream().allMatch(TreeChange.Check.class::isInstance) ? 1 : 0;
    return new TreeAnswer(revision, results);
  }

  private TreeResult execute(TreeChange change, Command.ChangeTree client) throws RefusedException {
    return switch (change) {
      case TreeChange.Create create -> create(create, client);
      case TreeChange.Delete(var path, var version) -> {
        require(path.contains("/"), TreeError.BAD_ARGUMENTS);
        require(
            !List.of("/", "/zookeeper", "/zookeeper/config", "/zookeeper/quota").contains(path),
            TreeError.BAD_ARGUMENTS);
        ModelNode unused = require(parentOf(path), Acl.DELETE, client);
        ModelNode node = nodes.get(path);
        require(node != null && unused != null, TreeError.NO_NODE);
        require(version == -1 || version == node.version, TreeError.BAD_VERSION);
        require(childrenOf(path).isEmpty(), TreeError.NOT_EMPTY);
        remove(path);
        yield new TreeResult.Done();
      }
      case TreeChange.SetData(var path, var data, var version) -> {
        require(isValid(path), TreeError.BAD_ARGUMENTS);
        ModelNode node = require(path, Acl.WRITE, client);
        require(version == -1 || version == node.version, TreeError.BAD_VERSION);
        node.data = data;
        node.version++;
        node.mzxid = revision;
        node.mtime = client.time();
        note(NodeEvent.Type.DATA_CHANGED, path, List.of());
        yield new TreeResult.Changed(stat(path));
      }
      case TreeChange.SetAcl(var path, var acl, var version) -> {
        require(isValid(path), TreeError.BAD_ARGUMENTS);
        List<Acl> resolved = resolve(acl, client);
        ModelNode node = require(path, Acl.ADMIN, client);
        require(version == -1 || version == node.aversion, TreeError.BAD_VERSION);
        node.acl = resolved;
        node.aversion++;
        yield new TreeResult.Changed(stat(path));
      }
      case TreeChange.Check(var path, var version) -> {
        require(isValid(path), TreeError.BAD_ARGUMENTS);
        ModelNode node = require(path, Acl.READ, client);
        require(version == -1 || version == node.version, TreeError.BAD_VERSION);
        yield new TreeResult.Done();
      }
    };
  }

  private TreeResult create(TreeChange.Create create, Command.ChangeTree client)
      throws RefusedException {
    boolean hasTtl = create.mode().name().endsWith("TTL");
    require(!hasTtl || create.ttlMillis() > 0, TreeError.BAD_ARGUMENTS);
    require(create.path().contains("/"), TreeError.BAD_ARGUMENTS);
    List<Acl> acl = resolve(create.acl(), client);
    ModelNode parent = require(parentOf(create.path()), Acl.CREATE, client);
    String path =
        create.mode().name().contains("SEQUENTIAL")
            ? create.path() + String.format("%010d", parent.created)
            : create.path();
    require(isValid(path), TreeError.BAD_ARGUMENTS);
    require(!nodes.containsKey(path), TreeError.NODE_EXISTS);
    require(parent.owner == 0, TreeError.NO_CHILDREN_FOR_EPHEMERALS);
    ModelNode node = new ModelNode();
    node.data = create.data();
    node.acl = acl;
    node.isContainer = create.mode() == TreeChange.Mode.CONTAINER;
    node.ttl = hasTtl ? create.ttlMillis() : 0;
    node.czxid = revision;
    node.mzxid = revision;
    node.pzxid = revision;
    node.ctime = client.time();
    node.mtime = client.time();
    node.owner = create.mode().name().startsWith("EPHEMERAL") ? client.session() : 0;
    nodes.put(path, node);
    note(NodeEvent.Type.CREATED, path, List.of());
    parent.created++;
    parent.pzxid = revision;
    return new TreeResult.Created(path, stat(path));
  }

  private static void require(boolean condition, TreeError error) throws RefusedException {
    if (!condition) {
      throw new RefusedException(error);
    }
  }

  private ModelNode require(String path, int permission, Command.ChangeTree client)
      throws RefusedException {
    ModelNode node = nodes.get(path);
    require(node != null, TreeError.NO_NODE);
    require(allows(node, permission, client.identities()), TreeError.NO_AUTH);
    return node;
  }

  /// The random requests use only these forms of permissions.
  static boolean allows(ModelNode node, int permission, List<Identity> identities) {
    return node.acl.stream()
        .filter(acl -> (acl.permissions() & permission) != 0)
        .anyMatch(acl ->
            acl.scheme().equals("world")
                || identities.contains(new Identity(acl.scheme(), acl.id()))
                || (acl.id().equals("10.0.0.0/8")
                    && identities.stream().anyMatch(each -> each.id().startsWith("10."))));
  }

  private static List<Acl> resolve(List<Acl> given, Command.ChangeTree client)
      throws RefusedException {
    List<Acl> resolved = new ArrayList<>();
    for (Acl each : given) {
      if (!each.scheme().equals("auth")) {
        resolved.add(each);
      } else {
        List<Identity> proven =
            client.identities().stream()
                .filter(identity -> identity.scheme().equals("digest"))
                .toList();
        require(!proven.isEmpty(), TreeError.INVALID_ACL);
        proven.forEach(
            identity -> resolved.add(new Acl(each.permissions(), "digest", identity.id())));
      }
    }
    require(!resolved.isEmpty(), TreeError.INVALID_ACL);
    require(resolved.stream().noneMatch(acl -> acl.scheme().isEmpty()), TreeError.INVALID_ACL);
    return resolved;
  }

  // ---- paths and reads

  private static boolean isValid(String path) {
    return path.equals("/")
        || (path.startsWith("/")
            && Arrays.stream(path.substring(1).split("/", -1))
                .noneMatch(name -> List.of("", ".", "..").contains(name)));
  }

  private static String parentOf(String path) {
    String parent = path.substring(0, path.lastIndexOf('/'));
    return parent.isEmpty() ? "/" : parent;
  }

  List<String> childrenOf(String path) {
    return nodes.keySet().stream()
        .filter(each -> !each.equals("/") && parentOf(each).equals(path))
        .map(each -> each.substring(each.lastIndexOf('/') + 1))
        .toList();
  }

  List<String> ephemerals(long session) {
    return nodes.keySet().stream().filter(path -> nodes.get(path).owner == session).toList();
  }

  List<UnusedNode> unused(long time) {
    List<UnusedNode> unused = new ArrayList<>();
    nodes.forEach((path, node) -> {
      boolean isOver =
          (node.isContainer && node.created > 0) || (node.ttl > 0 && node.mtime + node.ttl <= time);
      if (isOver && childrenOf(path).isEmpty()) {
        unused.add(new UnusedNode(path, Math.max(node.mzxid, node.pzxid)));
      }
    });
    return unused;
  }

  int countDescendants(String path) {
    String prefix = path.equals("/") ? path : path + "/";
    return (int)
        nodes.keySet().stream()
            .filter(each -> each.length() > prefix.length() && each.startsWith(prefix))
            .count();
  }

  NodeStat stat(String path) {
    ModelNode node = nodes.get(path);
    int children = childrenOf(path).size();
    int reserved = path.equals("/") ? 1 : path.equals("/zookeeper") ? 2 : 0;
    return new NodeStat(
        node.czxid,
        node.mzxid,
        node.ctime,
        node.mtime,
        node.version,
        node.created + node.deleted - reserved,
        node.aversion,
        node.owner,
        node.data.map(Bytes::length).orElse(0),
        children,
        node.pzxid);
  }
}

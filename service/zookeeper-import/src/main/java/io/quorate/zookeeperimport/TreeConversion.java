package io.quorate.zookeeperimport;

import io.quorate.backup.Backup;
import io.quorate.backup.ChangeVisitor;
import io.quorate.backup.EtcdUsers;
import io.quorate.backup.FurtherKeyspace;
import io.quorate.backup.TreeSurvey;
import io.quorate.backup.ZooKeeperDirectory.Content;
import io.quorate.bytes.Bytes;
import io.quorate.kv.Lease;
import io.quorate.kv.tree.Acl;
import io.quorate.kv.tree.ImportedNode;
import io.quorate.kv.tree.ImportedTree;
import io.quorate.kv.tree.NodeStat;
import io.quorate.kv.tree.TreeChange.Mode;
import io.quorate.kv.tree.TreePath;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.zookeeper.KeeperException.NoNodeException;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.StatPersisted;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.DataTree;

/// Turns ZooKeeper's tree and sessions into the backup of a keyspace.
final class TreeConversion {
  /// The owner of a container is this. That of a znode with a TTL is the TTL with a prefix, which
  /// was another one in ZooKeeper 3.5.3.
  private static final long CONTAINER = Long.MIN_VALUE;

  private static final long TTL_MASK = (1L << 40) - 1;
  private static final Set<Long> TTL_PREFIXES = Set.of(0xffL << 56, Long.MIN_VALUE);

  private final Database database;
  private final DataTree source;
  private final ImportedTree tree = new ImportedTree();

  /// Many znodes share an ACL.
  private final Map<List<ACL>, List<Acl>> acls = new HashMap<>();

  private final Surveyor surveyor = new Surveyor();
  private int znodes;

  TreeConversion(Database database) {
    this.database = database;
    this.source = database.tree();
  }

  Content content(Path directory, long nextZxid) throws IOException {
    List<String> warnings = new ArrayList<>(database.warnings());
    List<String> orphans = new ArrayList<>();
    visit((path, node) -> {
      if (isOrphan(node)) {
        orphans.add(path);
      }
    });
    for (String orphan : orphans) {
      try {
        source.deleteNode(orphan, database.zxid());
      } catch (NoNodeException e) {
        throw new IOException("%s is damaged: %s has no parent".formatted(directory, orphan), e);
      }
    }
    if (!orphans.isEmpty()) {
      warnings.add(
          "%d ephemeral znodes without a session were left out, such as %s"
              .formatted(orphans.size(), orphans.getFirst()));
    }
    visit(this::add);
    TreeSurvey survey = surveyor.survey();
    List<TreeSurvey.Identity> lockedOut =
        survey.identities().stream().filter(each -> !each.isSupported()).toList();
    if (!lockedOut.isEmpty()) {
      warnings.add(
          "%d identities in ACLs cannot log in with any flags, such as %s; --dry-run lists them"
              .formatted(lockedOut.size(), lockedOut.getFirst().name()));
    }
    return new Content(
        new TreeBackup(directory, Math.max(1, database.zxid()), tree, addSessions()),
        nextZxid,
        znodes,
        survey,
        warnings);
  }

  /// In an order that is the same on all machines, since founders must restore equal data.
  private void visit(BiConsumer<String, DataNode> visitor) {
    ArrayDeque<String> paths = new ArrayDeque<>(List.of(TreePath.ROOT));
    while (!paths.isEmpty()) {
      String path = paths.pop();
      DataNode node = source.getNode(path);
      visitor.accept(path, node);
      node.getChildren().stream()
          .sorted(Comparator.reverseOrder())
          .forEach(name -> paths.push(TreePath.child(path, name)));
    }
  }

  private Mode mode(long owner) {
    if (owner == 0) {
      return Mode.PERSISTENT;
    } else if (owner == CONTAINER) {
      return Mode.CONTAINER;
    }
    return !database.sessions().containsKey(owner) && TTL_PREFIXES.contains(owner & ~TTL_MASK)
        ? Mode.PERSISTENT_WITH_TTL
        : Mode.EPHEMERAL;
  }

  /// ZooKeeper deletes these when it starts.
  private boolean isOrphan(DataNode node) {
    long owner = node.stat.getEphemeralOwner();
    return mode(owner).isEphemeral() && !database.sessions().containsKey(owner);
  }

  private void add(String path, DataNode node) {
    StatPersisted stat = node.stat;
    long owner = stat.getEphemeralOwner();
    Mode mode = mode(owner);
    Optional<Bytes> data = Optional.ofNullable(node.getData()).map(Bytes::wrap);
    List<Acl> acl =
        acls.computeIfAbsent(
            source.getACL(node),
            given ->
                given.stream()
                    .map(each ->
                        new Acl(
                            each.getPerms(),
                            each.getId().getScheme(),
                            Objects.requireNonNullElse(each.getId().getId(), "")))
                    .toList());
    tree.add(
        new ImportedNode(
            path,
            data,
            acl,
            new NodeStat(
                stat.getCzxid(),
                stat.getMzxid(),
                stat.getCtime(),
                stat.getMtime(),
                stat.getVersion(),
                stat.getCversion(),
                stat.getAversion(),
                mode.isEphemeral() ? owner : 0,
                data.map(Bytes::length).orElse(0),
                node.getChildren().size(),
                stat.getPzxid()),
            mode,
            mode.hasTtl() ? owner & TTL_MASK : 0));
    surveyor.add(path, data.map(Bytes::length).orElse(0), node.getChildren(), acl);
    znodes++;
  }

  private List<Lease> addSessions() {
    List<Lease> leases = new ArrayList<>();
    database
        .sessions()
        .forEach((id, millis) -> {
          tree.addSession(id, SessionPassword.of(id));
          leases.add(new Lease(id, leases.size() + 1, Math.max(1, Math.ceilDiv(millis, 1000))));
        });
    return leases;
  }

  private record TreeBackup(Path path, long revision, ImportedTree tree, List<Lease> leases)
      implements Backup {
    @Override
    public long compactRevision() {
      return revision;
    }

    @Override
    public void changes(ChangeVisitor visitor) throws IOException {
      tree.visit(visitor::visit);
    }

    @Override
    public EtcdUsers users() {
      return EtcdUsers.NONE;
    }

    @Override
    public SequencedMap<FurtherKeyspace, Backup> furtherKeyspaces() {
      return new LinkedHashMap<>();
    }

    @Override
    public void close() {}
  }
}

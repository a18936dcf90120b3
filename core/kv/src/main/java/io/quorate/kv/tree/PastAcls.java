package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Change;
import io.quorate.kv.KeyValue;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The ACLs that znodes had at each event of a command. A command can change an ACL, or delete a
/// znode, after an event that the earlier ACL must decide about.
public final class PastAcls {
  /// The ACLs that were replaced or deleted: by path, and by the number of events before that.
  private final Map<String, NavigableMap<Integer, List<Acl>>> replaced = new TreeMap<>();

  /// @param changes those that [NodeEvent#of] has got
  public PastAcls(Iterator<Change> changes) {
    this(changes, _ -> true);
  }

  /// Keeps only the ACLs of one path.
  public static PastAcls ofPath(Iterator<Change> changes, String path) {
    return new PastAcls(changes, path::equals);
  }

  private PastAcls(Iterator<Change> changes, Predicate<String> paths) {
    int events = 0;
    while (changes.hasNext()) {
      KeyValue kv = changes.next().kv();
      if (TreeKeys.isNode(kv.key())) {
        events++;
      } else if (kv.isDeletion()) {
        noteReplaced(kv.key(), events, paths);
      }
    }
  }

  private void noteReplaced(Bytes key, int events, Predicate<String> paths) {
    TreeKeys.attributesIn(key)
        .filter(_ -> paths.test(TreeKeys.pathIn(key)))
        .ifPresent(old ->
            replaced
                .computeIfAbsent(TreeKeys.pathIn(key), _ -> new TreeMap<>())
                .putIfAbsent(events, old.acl()));
  }

  /// The ACL of a znode directly after an event.
  ///
  /// @param event its position in the list of events
  /// @param present the tree after the command
  public List<Acl> after(int event, String path, TreeReader present) {
    return Optional.ofNullable(replaced.get(path))
        .map(acls -> acls.higherEntry(event))
        .map(Map.Entry::getValue)
        .orElseGet(() -> present.aclOf(path));
  }

  /// Whether a client may learn of an event of a znode with this ACL.
  public static boolean allowsEvents(List<Acl> acl, List<Identity> identities) {
    return Permissions.allow(acl, Acl.READ, identities);
  }
}

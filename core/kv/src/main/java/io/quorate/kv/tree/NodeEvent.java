package io.quorate.kv.tree;

import io.quorate.kv.Change;
import io.quorate.kv.KeyValue;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A change of a node that watchers may learn of.
///
/// @param acl the permissions of a deleted node; of others, [TreeReader] knows them
public record NodeEvent(Type type, String path, long zxid, List<Acl> acl) {
  /// What has happened to the node. A creation or deletion also changes the children of the parent.
  public enum Type {
    CREATED,
    DELETED,
    DATA_CHANGED
  }

  public NodeEvent {
    acl = List.copyOf(acl);
  }

  /// Returns the events of some changes of a store, in order.
  ///
  /// @param changes of whole revisions ([io.quorate.kv.Changes#from])
  public static List<NodeEvent> of(Iterator<Change> changes) {
    return stream(changes).toList();
  }

  /// As [#of], but reads the changes for one event at a time.
  public static Stream<NodeEvent> stream(Iterator<Change> changes) {
    return Stream.generate(() -> next(changes))
        .takeWhile(Optional::isPresent)
        .map(Optional::orElseThrow);
  }

  /// The attributes of a node are deleted before its own key.
  private static Optional<NodeEvent> next(Iterator<Change> changes) {
    Attributes attributes = Attributes.NONE;
    while (changes.hasNext()) {
      KeyValue kv = changes.next().kv();
      if (TreeKeys.isNode(kv.key())) {
        List<Acl> acl = kv.isDeletion() ? attributes.acl() : List.of();
        return Optional.of(new NodeEvent(type(kv), kv.key().toUtf8(), kv.modRevision(), acl));
      }
      attributes = TreeKeys.attributesIn(kv.key()).orElse(attributes);
    }
    return Optional.empty();
  }

  private static Type type(KeyValue kv) {
    if (kv.isDeletion()) {
      return Type.DELETED;
    }
    return kv.version() == 1 ? Type.CREATED : Type.DATA_CHANGED;
  }
}

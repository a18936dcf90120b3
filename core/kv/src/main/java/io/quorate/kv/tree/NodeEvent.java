package io.quorate.kv.tree;

import io.quorate.kv.Change;
import io.quorate.kv.KeyValue;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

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
    List<NodeEvent> events = new ArrayList<>();
    Attributes attributes = Attributes.NONE;
    while (changes.hasNext()) {
      KeyValue kv = changes.next().kv();
      if (TreeKeys.isNode(kv.key())) {
        List<Acl> acl = kv.isDeletion() ? attributes.acl() : List.of();
        events.add(new NodeEvent(type(kv), kv.key().toUtf8(), kv.modRevision(), acl));
      } else {
        attributes = TreeKeys.attributesIn(kv.key()).orElse(attributes);
      }
    }
    return events;
  }

  private static Type type(KeyValue kv) {
    if (kv.isDeletion()) {
      return Type.DELETED;
    }
    return kv.version() == 1 ? Type.CREATED : Type.DATA_CHANGED;
  }
}

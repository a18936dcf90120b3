package io.quorate.migrate.zookeeper;

import io.quorate.kv.tree.TreeError;
import io.quorate.kv.tree.TreePath;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/// What the target lacks of the source, with the reason.
final class NotCopied {
  enum Reason {
    EPHEMERAL("not copied: %,d ephemeral znodes: their clients create them again"),
    HIDDEN(
        "not copied: %,d znodes that cannot be read because of their ACLs: add --zookeeper-auth"),
    REFUSED("not copied: %,d znodes that may not be written at the target: add --zookeeper-auth"),
    UNKNOWN_SCHEME("not copied: %,d znodes with an ACL scheme that the target does not support"),
    SEQUENCE(
        "sequence numbers restart below %,d znodes whose ACLs deny CREATE: add"
            + " --zookeeper-auth"),
    NOT_DELETED(
        "not deleted at the target: %,d znodes whose parents' ACLs deny DELETE: add"
            + " --zookeeper-auth"),
    OTHER("not copied: %,d znodes that were refused by the target");

    private final String text;

    Reason(String text) {
      this.text = text;
    }

    static Reason of(int error) {
      return error == TreeError.NO_AUTH.code()
          ? REFUSED
          : error == TreeError.INVALID_ACL.code() ? UNKNOWN_SCHEME : OTHER;
    }
  }

  private final Map<Reason, TreeSet<String>> paths = new EnumMap<>(Reason.class);

  void add(Reason reason, String path) {
    paths.computeIfAbsent(reason, _ -> new TreeSet<>()).add(path);
  }

  /// The node is about to be copied again.
  void remove(String path) {
    paths.values().forEach(each -> each.remove(path));
  }

  /// Whether the node that contains this one is missing at the target.
  boolean containsParentOf(String path) {
    return paths.values().stream().anyMatch(each -> each.contains(TreePath.parent(path)));
  }

  /// One line for each reason.
  List<String> report() {
    List<String> lines = new ArrayList<>();
    paths.forEach((reason, nodes) -> {
      if (!nodes.isEmpty()) {
        lines.add("%s (such as %s)".formatted(reason.text.formatted(nodes.size()), nodes.first()));
      }
    });
    return lines;
  }
}

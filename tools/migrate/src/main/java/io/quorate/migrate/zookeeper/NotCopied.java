package io.quorate.migrate.zookeeper;

import io.quorate.kv.tree.TreeError;
import io.quorate.kv.tree.TreePath;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// What the target lacks of the source, with the reason.
final class NotCopied {
  enum Reason {
    EPHEMERAL("not copied: %,d ephemeral znodes: their clients create them again"),
    HIDDEN(
        "not copied: %,d znodes that cannot be read because of their ACLs, and all below them: add --zookeeper-auth"),
    REFUSED("not copied: %,d znodes that may not be written at the target: add --zookeeper-auth"),
    UNKNOWN_SCHEME("not copied: %,d znodes with an ACL scheme that the target does not support"),
    SEQUENCE(
        "sequence numbers restart below %,d znodes whose ACLs deny CREATE: add"
            + " --zookeeper-auth"),
    NOT_DELETED(
        "not deleted at the target: %,d znodes whose ACLs, or those of their parents, prevent it: add"
            + " --zookeeper-auth"),
    RESERVED("not copied: %,d znodes whose path the target reserves: give --to-zookeeper a chroot"),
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

  /// The paths that the present comparison has not met yet.
  private final Set<String> unconfirmed = new HashSet<>();

  private final Set<Reason> announced = EnumSet.noneOf(Reason.class);

  void beginComparison() {
    paths.values().forEach(unconfirmed::addAll);
  }

  /// Forgets the znodes that are gone. A protected one is deleted without an event.
  void endComparison() {
    paths.values().forEach(each -> each.removeAll(unconfirmed));
    unconfirmed.clear();
  }

  /// Whether both sides differ in more than ephemeral znodes.
  boolean hasLosses() {
    return reasons().anyMatch(reason -> reason != Reason.EPHEMERAL);
  }

  void add(Reason reason, String path) {
    unconfirmed.remove(path);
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
    return reasons().map(this::line).toList();
  }

  /// The lines of the reasons that have appeared since the last call.
  List<String> news() {
    List<Reason> fresh = reasons().filter(reason -> !announced.contains(reason)).toList();
    announced.addAll(fresh);
    return fresh.stream().map(this::line).toList();
  }

  private Stream<Reason> reasons() {
    return paths.entrySet().stream()
        .filter(each -> !each.getValue().isEmpty())
        .map(Map.Entry::getKey);
  }

  private String line(Reason reason) {
    TreeSet<String> nodes = Objects.requireNonNull(paths.get(reason));
    return "%s (such as %s)".formatted(reason.text.formatted(nodes.size()), nodes.first());
  }
}

package io.quorate.kv.watch;

import io.quorate.bytes.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Finds the watchers of a key.
///
/// Watchers of the same keys are in one list, divided into [audiences][Audience]. The lists for
/// single keys are in a map, those for ranges in an interval tree: a search tree by the beginning
/// of the range, in which each node also knows the greatest end in its subtree.
///
/// The tree is a treap. Random priorities keep it balanced; here they are hashes of a counter,
/// since all randomness of a simulation must come from its seed.
final class RangeIndex<E> {
  /// An odd constant whose multiples are well distributed (the golden ratio).
  private static final int SPREAD = 0x9E3779B9;

  private final Map<Bytes, List<Audience<E>>> single = new LinkedHashMap<>();
  private @Nullable Node<E> root;
  private int created;

  private static final class Node<E> {
    final Bytes from;
    final Bytes end; // empty: no end
    final int priority;
    final List<Audience<E>> audiences = new ArrayList<>(1);
    @Nullable Node<E> left;
    @Nullable Node<E> right;
    Bytes lastEnd;

    Node(Bytes from, Bytes end, int priority) {
      this.from = from;
      this.end = end;
      this.priority = priority;
      this.lastEnd = end;
    }

    int compareTo(Bytes otherFrom, Bytes otherEnd) {
      int byFrom = from.compareTo(otherFrom);
      return byFrom != 0 ? byFrom : end.compareTo(otherEnd);
    }

    void update() {
      lastEnd = later(end, later(lastEndOf(left), lastEndOf(right)));
    }

    private Bytes lastEndOf(@Nullable Node<E> child) {
      return child == null ? end : child.lastEnd;
    }

    private static Bytes later(Bytes one, Bytes other) {
      boolean isOne = one.isEmpty() || (!other.isEmpty() && one.compareTo(other) > 0);
      return isOne ? one : other;
    }
  }

  void add(Watcher<E> watcher) {
    Bytes key = watcher.request.key();
    List<Audience<E>> same;
    if (watcher.request.rangeEnd().isEmpty()) {
      same = single.computeIfAbsent(key, _ -> new ArrayList<>(1));
    } else {
      Bytes end = watcher.request.end();
      Node<E> node = find(key, end);
      if (node == null) {
        node = new Node<>(key, end, SPREAD * ++created);
        root = insert(root, node);
      }
      same = node.audiences;
    }
    for (Audience<E> audience : same) {
      if (audience.isFor(watcher.request)) {
        audience.add(watcher);
        return;
      }
    }
    Audience<E> audience = new Audience<>(watcher.request);
    audience.add(watcher);
    same.add(audience);
  }

  void remove(Watcher<E> watcher) {
    Audience<E> audience = watcher.audience;
    assert audience != null;
    audience.remove(watcher);
    if (!audience.isEmpty()) {
      return;
    }
    Bytes key = watcher.request.key();
    if (watcher.request.rangeEnd().isEmpty()) {
      List<Audience<E>> same = single.getOrDefault(key, List.of());
      same.remove(audience);
      if (same.isEmpty()) {
        single.remove(key);
      }
    } else {
      Node<E> node = find(key, watcher.request.end());
      assert node != null;
      node.audiences.remove(audience);
      if (node.audiences.isEmpty()) {
        root = remove(root, node);
      }
    }
  }

  /// Passes the watchers of `key` to the visitor, which must not change the index.
  void visit(Bytes key, Consumer<Audience<E>> visitor) {
    List<Audience<E>> same = single.get(key);
    if (same != null) {
      same.forEach(visitor);
    }
    visit(root, key, visitor);
  }

  private static <E> void visit(@Nullable Node<E> node, Bytes key, Consumer<Audience<E>> visitor) {
    if (node == null || isPast(node.lastEnd, key)) {
      return;
    }
    visit(node.left, key, visitor);
    if (node.from.compareTo(key) <= 0) {
      if (!isPast(node.end, key)) {
        node.audiences.forEach(visitor);
      }
      visit(node.right, key, visitor);
    }
  }

  private static boolean isPast(Bytes end, Bytes key) {
    return !end.isEmpty() && end.compareTo(key) <= 0;
  }

  void visitAll(Consumer<Audience<E>> visitor) {
    single.values().forEach(same -> same.forEach(visitor));
    visitAll(root, visitor);
  }

  private static <E> void visitAll(@Nullable Node<E> node, Consumer<Audience<E>> visitor) {
    if (node != null) {
      visitAll(node.left, visitor);
      node.audiences.forEach(visitor);
      visitAll(node.right, visitor);
    }
  }

  // ---- the tree

  private @Nullable Node<E> find(Bytes from, Bytes end) {
    Node<E> node = root;
    while (node != null) {
      int order = node.compareTo(from, end);
      if (order == 0) {
        return node;
      }
      node = order > 0 ? node.left : node.right;
    }
    return null;
  }

  private Node<E> insert(@Nullable Node<E> into, Node<E> added) {
    if (into == null) {
      return added;
    }
    Node<E> top = into;
    if (into.compareTo(added.from, added.end) > 0) {
      Node<E> left = insert(into.left, added);
      into.left = left;
      if (left.priority > into.priority) {
        into.left = left.right;
        left.right = into;
        top = left;
      }
    } else {
      Node<E> right = insert(into.right, added);
      into.right = right;
      if (right.priority > into.priority) {
        into.right = right.left;
        right.left = into;
        top = right;
      }
    }
    into.update();
    top.update();
    return top;
  }

  private @Nullable Node<E> remove(@Nullable Node<E> from, Node<E> removed) {
    if (from == null || from == removed) {
      return merge(removed.left, removed.right);
    }
    if (from.compareTo(removed.from, removed.end) > 0) {
      from.left = remove(from.left, removed);
    } else {
      from.right = remove(from.right, removed);
    }
    from.update();
    return from;
  }

  private @Nullable Node<E> merge(@Nullable Node<E> left, @Nullable Node<E> right) {
    if (left == null || right == null) {
      return left == null ? right : left;
    }
    Node<E> top;
    if (left.priority > right.priority) {
      left.right = merge(left.right, right);
      top = left;
    } else {
      right.left = merge(left, right.left);
      top = right;
    }
    top.update();
    return top;
  }
}

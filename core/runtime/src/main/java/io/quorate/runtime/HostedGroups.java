package io.quorate.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The groups that a [LiveNode] hosts, for any thread. Changed on the node's thread.
final class HostedGroups {
  /// Follows the groups of a node. Its methods must not block.
  interface Listener {
    void hosted(Group<?, ?> group);

    void dropped(long group);
  }

  private final Map<Long, Group<?, ?>> groups = new TreeMap<>();
  private final List<Listener> listeners = new ArrayList<>();

  synchronized <S extends StateMachine<R>, R> Group<S, R> add(Group<S, R> group) {
    groups.put(group.number(), group);
    listeners.forEach(listener -> listener.hosted(group));
    return group;
  }

  synchronized void remove(long group) {
    groups.remove(group);
    listeners.forEach(listener -> listener.dropped(group));
  }

  /// The listener gets the present groups at once.
  synchronized void listen(Listener listener) {
    groups.values().forEach(listener::hosted);
    listeners.add(listener);
  }

  synchronized List<Group<?, ?>> all() {
    return List.copyOf(groups.values());
  }

  synchronized Optional<Group<?, ?>> find(long group) {
    return Optional.ofNullable(groups.get(group));
  }

  Group<?, ?> get(long group) {
    return find(group)
        .orElseThrow(() -> new IllegalArgumentException("group %d is not hosted".formatted(group)));
  }
}

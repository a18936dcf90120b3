package io.quorate.server.keyspace;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// The hosted keyspaces that met a condition at their last visit. Used on the node's thread.
public final class KeyspaceSet implements KeyspaceDuty {
  private final Predicate<Keyspace> condition;
  private final Set<Keyspace> members = new LinkedHashSet<>();

  /// @param condition may change only with something that causes a visit
  public KeyspaceSet(Predicate<Keyspace> condition) {
    this.condition = condition;
  }

  public List<Keyspace> members() {
    return List.copyOf(members);
  }

  @Override
  public void perform(Keyspace keyspace) {
    if (condition.test(keyspace)) {
      members.add(keyspace);
    } else {
      forget(keyspace);
    }
  }

  @Override
  public boolean isPending(Keyspace keyspace) {
    return condition.test(keyspace) != (!members.isEmpty() && members.contains(keyspace));
  }

  @Override
  public void forget(Keyspace keyspace) {
    if (!members.isEmpty()) {
      members.remove(keyspace);
    }
  }
}

package io.quorate.server.port.gateway;

import io.quorate.net.HostPort;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The members behind a [Gateway], and which of them accept connections. Thread-safe.
final class GatewayMembers {
  private final Set<HostPort> working;
  private final Set<HostPort> failed = new LinkedHashSet<>();
  private int turn;

  GatewayMembers(List<HostPort> all) {
    this.working = new LinkedHashSet<>(all);
  }

  /// The order in which a new connection tries the members. The working ones take turns. The others
  /// follow, because all members may have failed for a short time.
  synchronized List<HostPort> inTurn() {
    List<HostPort> order = new ArrayList<>(working);
    Collections.rotate(order, -turn);
    turn = working.isEmpty() ? 0 : (turn + 1) % working.size();
    order.addAll(failed);
    return order;
  }

  /// Returns whether the member has worked until now.
  synchronized boolean fail(HostPort member) {
    return working.remove(member) && failed.add(member);
  }

  /// Returns whether the member had failed before.
  synchronized boolean recover(HostPort member) {
    return failed.remove(member) && working.add(member);
  }

  synchronized List<HostPort> failed() {
    return List.copyOf(failed);
  }
}

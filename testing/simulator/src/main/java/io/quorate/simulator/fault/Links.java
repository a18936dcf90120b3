package io.quorate.simulator.fault;

import io.quorate.simulator.event.Link;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/// Finds links by the numbers of their nodes.
final class Links {
  private Links() {}

  static Link link(int from, int to, World world) {
    return new Link(world.machine(from).id(), world.machine(to).id());
  }

  /// All links that match.
  static List<Link> between(BiPredicate<Integer, Integer> chosen, World world) {
    List<Machine> machines = world.machines();
    List<Link> links = new ArrayList<>();
    for (int from = 1; from <= machines.size(); from++) {
      for (int to = 1; to <= machines.size(); to++) {
        if (from != to && chosen.test(from, to)) {
          links.add(link(from, to, world));
        }
      }
    }
    return links;
  }

  /// All links to and from a node.
  static List<Link> around(int node, World world) {
    return between((from, to) -> from == node || to == node, world);
  }

  static List<Link> to(int node, World world) {
    return between((_, to) -> to == node, world);
  }

  /// Cuts all links of a node for this time.
  static void isolate(int node, int micros, World world) {
    List<Link> links = around(node, world);
    links.forEach(world.network()::cut);
    world.after(micros * 1000L, () -> links.forEach(world.network()::restore));
  }
}

package io.quorate.simulator.fault;

import io.quorate.simulator.event.Link;
import io.quorate.simulator.event.NetworkConditions;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.World;
import java.util.List;
import java.util.Optional;

/// Faults of messages and connections (M1.1, M1.2, M1.5).
public sealed interface NetworkFault extends Fault {
  /// Messages are delayed, lost, duplicated, reordered or corrupted.
  record LossyNetwork(NetworkConditions conditions) implements NetworkFault {
    @Override
    public void begin(World world) {
      world.network().setConditions(conditions);
    }

    @Override
    public void end(World world) {
      world.network().setConditions(NetworkConditions.NORMAL);
    }
  }

  /// Messages from one node to another are lost; the other direction works.
  record CutOneWay(int from, int to) implements NetworkFault {
    @Override
    public void begin(World world) {
      world.network().cut(Links.link(from, to, world));
    }

    @Override
    public void end(World world) {
      world.network().restore(Links.link(from, to, world));
    }

    @Override
    public int highestNode() {
      return Math.max(from, to);
    }
  }

  /// These nodes and the others cannot reach each other.
  record Partition(List<Integer> side) implements NetworkFault {
    public Partition {
      side = List.copyOf(side);
    }

    @Override
    public void begin(World world) {
      Links.between(this::parts, world).forEach(world.network()::cut);
    }

    @Override
    public void end(World world) {
      Links.between(this::parts, world).forEach(world.network()::restore);
    }

    private boolean parts(int from, int to) {
      return side.contains(from) != side.contains(to);
    }

    @Override
    public int highestNode() {
      return side.stream().mapToInt(Integer::intValue).max().orElse(0);
    }
  }

  /// Partial connectivity: all nodes can reach the one in the middle and no other.
  record Bridge(int middle) implements NetworkFault {
    @Override
    public void begin(World world) {
      Links.between(this::parts, world).forEach(world.network()::cut);
    }

    @Override
    public void end(World world) {
      Links.between(this::parts, world).forEach(world.network()::restore);
    }

    private boolean parts(int from, int to) {
      return from != middle && to != middle;
    }

    @Override
    public int highestNode() {
      return middle;
    }
  }

  /// Messages from one node to another take longer.
  record SlowLink(int from, int to, int micros) implements NetworkFault {
    @Override
    public void begin(World world) {
      world.network().setExtraDelay(Links.link(from, to, world), micros * 1000L);
    }

    @Override
    public void end(World world) {
      world.network().setExtraDelay(Links.link(from, to, world), 0);
    }

    @Override
    public int highestNode() {
      return Math.max(from, to);
    }
  }

  /// A node is isolated and reconnected several times.
  record Flapping(int node, int everyMicros, int times) implements NetworkFault {
    public Flapping {
      if (everyMicros < 1) {
        throw new IllegalArgumentException("a node cannot flap every %d us".formatted(everyMicros));
      }
    }

    @Override
    public void begin(World world) {
      flap(world, times);
    }

    private void flap(World world, int left) {
      if (left > 0 && !world.isHealed()) {
        List<Link> links = Links.around(node, world);
        links.forEach(world.network()::cut);
        world.after(everyMicros * 500L, () -> links.forEach(world.network()::restore));
        world.after(everyMicros * 1000L, () -> flap(world, left - 1));
      }
    }

    @Override
    public int highestNode() {
      return node;
    }
  }

  /// The leader is isolated, and its disk stalls for a shorter or a longer time. It continues to
  /// write entries that nobody receives, while another leader is elected.
  record IsolateLeader(int micros, int stallMicros) implements NetworkFault {
    @Override
    public void begin(World world) {
      world.leader().ifPresent(leader -> overthrow(world, leader));
    }

    private void overthrow(World world, Machine leader) {
      int node = (int) leader.id().value();
      List<Link> links = Links.around(node, world);
      links.forEach(world.network()::cut);
      leader.pace().stallDisk(stallMicros * 1000L);
      world.after(micros * 1000L, () -> links.forEach(world.network()::restore));
    }
  }

  /// The leader is isolated. Soon after the others have elected a successor, that one is isolated
  /// instead, and so on. Logs then end with entries of several terms that only a minority has, as
  /// in figure 8 of the Raft paper.
  ///
  /// @param micros how long a new leader stays connected
  /// @param times the number of leaders that are isolated
  record IsolateNewLeaders(int micros, int times) implements NetworkFault {
    private static final long CHECK_NANOS = 250_000;

    /// The fault ends if no successor is elected within this number of election timeouts.
    private static final int TIMEOUTS_MAX = 5;

    @Override
    public void begin(World world) {
      world.leader().ifPresent(leader -> isolate(world, leader, times));
    }

    private void isolate(World world, Machine leader, int left) {
      if (left > 0 && !world.isHealed()) {
        Links.around((int) leader.id().value(), world).forEach(world.network()::cut);
        long remainingNanos = world.settings().electionTimeout().toNanos() * TIMEOUTS_MAX;
        awaitSuccessor(world, leader, left, remainingNanos);
      }
    }

    private void awaitSuccessor(World world, Machine former, int left, long remainingNanos) {
      Optional<Machine> successor = world.leader().filter(leader -> leader != former);
      if (successor.isEmpty() && remainingNanos > 0 && !world.isHealed()) {
        world.after(
            CHECK_NANOS, () -> awaitSuccessor(world, former, left, remainingNanos - CHECK_NANOS));
        return;
      }
      world.after(
          micros * 1000L,
          () -> {
            Links.around((int) former.id().value(), world).forEach(world.network()::restore);
            successor.ifPresent(leader -> isolate(world, leader, left - 1));
          });
    }
  }

  /// The leader's peers lose their connections with it and elect another one, while their answers
  /// to its last messages are still on their way. So it hears a majority that has deposed it. In a
  /// cluster of five nodes, one of them continues to follow it.
  ///
  /// @param micros how long answers are delayed before the connections break
  /// @param delayPercent the delay, as a part of the election timeout. The leader steps down when
  ///   it has heard nothing for one to two timeouts
  record LateAnswers(int micros, int delayPercent) implements NetworkFault {
    private static final int NODES_WITH_FOLLOWER = 5;

    @Override
    public void begin(World world) {
      world.leader().ifPresent(leader -> delayAnswers(world, leader));
    }

    private void delayAnswers(World world, Machine leader) {
      int nodes = world.machines().size();
      int old = (int) leader.id().value();
      int loyal = nodes >= NODES_WITH_FOLLOWER ? old % nodes + 1 : old;
      long delay = world.settings().electionTimeout().toNanos() / 100 * delayPercent;
      List<Link> answers = Links.between((from, to) -> to == old && from != loyal, world);
      List<Link> others =
          Links.between(
              (from, to) -> from != old && to != old && (from == loyal || to == loyal), world);
      answers.forEach(link -> world.network().setExtraDelay(link, delay));
      world.after(
          micros * 1000L,
          () -> {
            answers.forEach(world.network()::disconnectSender);
            others.forEach(world.network()::cut);
          });
      world.after(
          micros * 1000L + 2 * delay,
          () -> {
            answers.forEach(link -> world.network().setExtraDelay(link, 0));
            others.forEach(world.network()::restore);
            world.network().resetConnections(leader);
          });
    }
  }

  /// A node's connections close and are opened again.
  record Disconnection(int node) implements NetworkFault {
    @Override
    public void begin(World world) {
      world.network().resetConnections(world.machine(node));
    }

    @Override
    public int highestNode() {
      return node;
    }
  }
}

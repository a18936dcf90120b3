package io.quorate.simulator.fault;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.codec.PeerMessage.NodeHealth;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// Changes of members and leaders. They are no faults, but must be handled while faults occur
/// (M11.7, M11.8).
public sealed interface MemberFault extends Fault {
  /// All leaders are asked to transfer their leadership to this node.
  record Transfer(int node) implements MemberFault {
    @Override
    public void begin(World world) {
      world.transferLeadership(world.machine(node));
    }

    @Override
    public int highestNode() {
      return node;
    }
  }

  /// A node restarts with another `--quorate-leader-priority`.
  record LeaderPriority(int node, int priority) implements MemberFault {
    public LeaderPriority {
      if (priority < 0 || priority > NodeHealth.MAX_PRIORITY) {
        throw new IllegalArgumentException("a priority of %d".formatted(priority));
      }
    }

    @Override
    public void begin(World world) {
      Machine machine = world.machine(node);
      machine.stop();
      machine.setLeaderPriority(priority);
      machine.start();
    }

    @Override
    public int highestNode() {
      return node;
    }
  }

  /// All leaders are asked to change the members, and later to make all nodes voters again.
  ///
  /// @param voters at least one
  /// @param learners other nodes than the voters
  record Members(List<Integer> voters, List<Integer> learners) implements MemberFault {
    public Members {
      voters = List.copyOf(voters);
      learners = List.copyOf(learners);
    }

    @Override
    public void begin(World world) {
      world.changeMembers(Configuration.of(ids(voters)).withLearners(ids(learners)));
    }

    @Override
    public void end(World world) {
      world.changeMembers(world.allNodes());
    }

    @Override
    public int highestNode() {
      return Collections.max(Stream.concat(voters.stream(), learners.stream()).toList());
    }
  }

  /// All leaders are asked to remove these nodes one after another, without waiting for each
  /// change. Later they are asked to make all nodes voters again.
  ///
  /// @param nodes at least one, and not all
  record Removals(List<Integer> nodes) implements MemberFault {
    public Removals {
      nodes = List.copyOf(nodes);
    }

    @Override
    public void begin(World world) {
      List<NodeId> left = new ArrayList<>(world.allNodes().voters());
      List<Configuration> targets = new ArrayList<>();
      for (NodeId node : ids(nodes)) {
        left.remove(node);
        targets.add(Configuration.of(left));
      }
      world.changeMembersAtOnce(targets);
    }

    @Override
    public void end(World world) {
      world.changeMembers(world.allNodes());
    }

    @Override
    public int highestNode() {
      return Collections.max(nodes);
    }
  }

  /// See [World#move].
  ///
  /// @param voters at least one
  record Move(List<Integer> voters) implements MemberFault {
    public Move {
      voters = List.copyOf(voters);
    }

    @Override
    public void begin(World world) {
      world.move(Configuration.of(ids(voters)));
    }

    @Override
    public int highestNode() {
      return Collections.max(voters);
    }
  }

  private static List<NodeId> ids(List<Integer> nodes) {
    return nodes.stream().map(NodeId::new).toList();
  }
}

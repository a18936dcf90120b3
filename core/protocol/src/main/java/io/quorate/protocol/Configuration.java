package io.quorate.protocol;

import static org.apiguardian.api.API.Status.INTERNAL;
import static org.apiguardian.api.API.Status.STABLE;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apiguardian.api.API;

/// The members of a group. Majorities are computed only here.
///
/// While a group changes from one set of voters to another, its configuration is *joint* (Raft §6).
/// It then has new and outgoing voters, and every decision takes a majority of each. So neither a
/// majority of the old voters nor one of the new voters decides alone.
///
/// Learners get the log and serve reads, but have no vote. A voter that becomes a learner is both
/// an outgoing voter and a learner while the configuration is joint.
///
/// @param voters the voters; while joint, the new ones
/// @param outgoing the previous voters while joint; otherwise empty
/// @param learners members without a vote
@API(status = STABLE)
public record Configuration(List<NodeId> voters, List<NodeId> outgoing, List<NodeId> learners) {
  /// For a server that does not know its group yet. It has no members and no quorum.
  public static final Configuration UNKNOWN = new Configuration(List.of(), List.of(), List.of());

  /// @throws IllegalArgumentException if a list names a node twice, if a voter is also a learner,
  ///   or if there are members but no voters
  public Configuration {
    voters = inOrder(voters);
    outgoing = inOrder(outgoing);
    learners = inOrder(learners);
    if (voters.isEmpty() && !(outgoing.isEmpty() && learners.isEmpty())) {
      throw new IllegalArgumentException("a configuration needs at least one voter");
    }
    if (learners.stream().anyMatch(voters::contains)) {
      throw new IllegalArgumentException("a voter is a learner, too: " + voters + learners);
    }
  }

  private static List<NodeId> inOrder(List<NodeId> nodes) {
    List<NodeId> sorted = nodes.stream().sorted().toList();
    if (sorted.stream().distinct().count() < sorted.size()) {
      throw new IllegalArgumentException("a member is named twice: " + sorted);
    }
    return sorted;
  }

  /// A configuration with voters only.
  ///
  /// @throws IllegalArgumentException if there are none, or a node is named twice
  public static Configuration of(Collection<NodeId> voters) {
    if (voters.isEmpty()) {
      throw new IllegalArgumentException("a configuration needs at least one voter");
    }
    return new Configuration(List.copyOf(voters), List.of(), List.of());
  }

  public Configuration withLearners(Collection<NodeId> others) {
    return new Configuration(voters, outgoing, List.copyOf(others));
  }

  // ---- members

  /// Whether the node is a voter, new or outgoing.
  public boolean isVoter(NodeId node) {
    return voters.contains(node) || outgoing.contains(node);
  }

  public boolean isMember(NodeId node) {
    return isVoter(node) || learners.contains(node);
  }

  /// New and outgoing voters, in order.
  public List<NodeId> allVoters() {
    return Stream.concat(voters.stream(), outgoing.stream()).distinct().sorted().toList();
  }

  /// Voters and learners, in order.
  public List<NodeId> members() {
    return Stream.concat(allVoters().stream(), learners.stream()).distinct().sorted().toList();
  }

  // ---- change

  public boolean isJoint() {
    return !outgoing.isEmpty();
  }

  /// Whether `next` may follow directly, without a joint configuration. That is safe if at most one
  /// voter is added or removed: then any two majorities share a voter (Raft thesis §4.1).
  public boolean isOneVoterFrom(Configuration next) {
    Set<NodeId> different = new TreeSet<>(voters);
    for (NodeId voter : next.voters) {
      if (!different.remove(voter)) {
        different.add(voter);
      }
    }
    return different.size() <= 1;
  }

  /// The joint configuration in which the voters of this one are outgoing.
  public Configuration jointWith(Configuration next) {
    return new Configuration(next.voters, voters, next.learners);
  }

  /// The configuration that follows this joint one.
  public Configuration withoutOutgoing() {
    return new Configuration(voters, List.of(), learners);
  }

  // ---- majorities

  /// How many voters make a majority. Any two majorities share a voter.
  public int majority() {
    return majority(voters);
  }

  private static int majority(List<NodeId> nodes) {
    return nodes.size() / 2 + 1;
  }

  /// Whether the nodes that satisfy `agrees` are a majority of the voters and, while joint, also of
  /// the outgoing ones.
  public boolean isQuorum(Predicate<NodeId> agrees) {
    return isMajority(voters, agrees) && (!isJoint() || isMajority(outgoing, agrees));
  }

  /// Whether this node is a quorum by itself, and so decides without any other.
  @API(status = INTERNAL)
  public boolean isSoleVoter(NodeId node) {
    return isQuorum(node::equals);
  }

  private static boolean isMajority(List<NodeId> nodes, Predicate<NodeId> agrees) {
    int count = 0;
    for (NodeId node : nodes) {
      if (agrees.test(node)) {
        count++;
      }
    }
    return count >= majority(nodes);
  }

  /// The highest number that a quorum has reached. There must be at least one voter.
  public long reachedByQuorum(ToLongFunction<NodeId> reached) {
    long byVoters = reachedByMajority(voters, reached);
    return isJoint() ? Math.min(byVoters, reachedByMajority(outgoing, reached)) : byVoters;
  }

  /// The median of the numbers, or the lower one of two medians.
  private static long reachedByMajority(List<NodeId> nodes, ToLongFunction<NodeId> reached) {
    long[] numbers = new long[nodes.size()];
    for (int i = 0; i < numbers.length; i++) {
      numbers[i] = reached.applyAsLong(nodes.get(i));
    }
    Arrays.sort(numbers);
    return numbers[numbers.length - majority(nodes)];
  }

  /// Such as `{1,2,3}`, `{1,2,3}+{4}` with a learner, `{1,2,3}->{1,4,5}` while joint.
  @Override
  public String toString() {
    String before = isJoint() ? text(outgoing) + "->" : "";
    String after = learners.isEmpty() ? "" : "+" + text(learners);
    return before + text(voters) + after;
  }

  private static String text(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::toString).collect(Collectors.joining(",", "{", "}"));
  }
}

package io.quorate.runtime;

import static org.apiguardian.api.API.Status.INTERNAL;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apiguardian.api.API;

/// The configurations through which a group gets from its current members to wanted ones. Pure.
///
/// A new voter is a learner first, so it counts for no quorum before it has the log. An unwanted
/// voter stays until a learner can take its place. So a group never has fewer voters than both
/// before and after the change. From `{1,2,3}` to `{1,4,5}`:
///
/// | step | configuration |
/// | --- | --- |
/// | add the learners | `{1,2,3}+{4,5}` |
/// | swap 4 for 2, when 4 has caught up | `{1,3,4}+{5}` |
/// | swap 5 for 3, when 5 has caught up | `{1,4,5}` |
@API(status = INTERNAL)
public final class MemberSteps {
  private MemberSteps() {}

  /// The configurations that may follow the current one; none if it is the wanted one. Each is
  /// closer to the wanted one. There is a choice, so that a learner that is down does not delay the
  /// other learners. Neither argument may be joint or unknown.
  public static List<Configuration> next(Configuration current, Configuration wanted) {
    List<NodeId> newVoters = minus(wanted.voters(), current.voters());
    if (newVoters.isEmpty()) {
      return current.equals(wanted) ? List.of() : List.of(wanted);
    }
    Configuration withAllLearners = ofVoters(current.voters(), wanted.members());
    if (!withAllLearners.equals(current)) {
      return List.of(withAllLearners);
    }
    List<NodeId> unwantedVoters =
        growsFirst(current, wanted) ? List.of() : minus(current.voters(), wanted.voters());
    List<Configuration> steps = new ArrayList<>();
    for (NodeId learner : newVoters) {
      Configuration promoted = withVoter(current, learner);
      if (unwantedVoters.isEmpty()) {
        steps.add(promoted);
      }
      for (NodeId replaced : unwantedVoters) {
        steps.add(ofVoters(minus(promoted.voters(), List.of(replaced)), wanted.members()));
      }
    }
    return Collections.unmodifiableList(steps);
  }

  /// One more voter than an even number needs no larger quorum, so the group survives if it fails.
  /// After a swap among two voters it would not.
  private static boolean growsFirst(Configuration current, Configuration wanted) {
    int voters = current.voters().size();
    return voters % 2 == 0 && voters < wanted.voters().size();
  }

  /// The configuration with these voters, in which all other `members` are learners.
  public static Configuration ofVoters(List<NodeId> voters, List<NodeId> members) {
    return Configuration.of(voters).withLearners(minus(members, voters));
  }

  /// Adds the node as a learner, unless it is a member.
  public static Configuration withMember(Configuration current, NodeId node) {
    return current.isMember(node)
        ? current
        : ofVoters(current.voters(), plus(current.learners(), node));
  }

  /// Makes the node a voter, unless it is one.
  public static Configuration withVoter(Configuration current, NodeId node) {
    return current.isVoter(node)
        ? current
        : ofVoters(plus(current.voters(), node), current.learners());
  }

  /// Removes the node. Empty if no voter would remain.
  public static Optional<Configuration> without(Configuration current, NodeId node) {
    List<NodeId> voters = minus(current.voters(), List.of(node));
    return voters.isEmpty()
        ? Optional.empty()
        : Optional.of(ofVoters(voters, minus(current.learners(), List.of(node))));
  }

  private static List<NodeId> plus(List<NodeId> nodes, NodeId added) {
    return Stream.concat(nodes.stream(), Stream.of(added)).toList();
  }

  static List<NodeId> minus(List<NodeId> nodes, List<NodeId> removed) {
    return nodes.stream().filter(node -> !removed.contains(node)).toList();
  }
}

package io.quorate.protocol.multipaxos;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import java.util.List;
import java.util.function.Predicate;
import org.apiguardian.api.API;

/// The sizes of the quorums. Any two majorities share an acceptor, but Paxos needs less: a prepare
/// quorum has to share one with every accept quorum ("Flexible Paxos", Howard, Malkhi and
/// Spiegelman 2016). Smaller accept quorums make commands cheaper, and require larger prepare
/// quorums for a change of leader.
///
/// @param prepare how many promises a leader needs; 0 for a majority
/// @param accept how many acceptors have to accept a value; 0 for a majority
@API(status = STABLE)
public record Quorums(int prepare, int accept) {
  public static final Quorums MAJORITIES = new Quorums(0, 0);

  public Quorums {
    if (prepare < 0 || accept < 0 || (prepare == 0) != (accept == 0)) {
      throw new IllegalArgumentException(
          "quorums need two positive sizes, or none: %d, %d".formatted(prepare, accept));
    }
  }

  private boolean areMajorities() {
    return prepare == 0;
  }

  /// Whether there are enough voters for these quorums, and the two kinds always share a voter.
  public boolean areValidFor(Configuration configuration) {
    int voters = configuration.voters().size();
    return areMajorities() || (prepare <= voters && accept <= voters && prepare + accept > voters);
  }

  boolean isPrepareQuorum(Configuration configuration, Predicate<NodeId> agrees) {
    return count(configuration, agrees) >= prepareSize(configuration);
  }

  boolean isAcceptQuorum(Configuration configuration, Predicate<NodeId> agrees) {
    return count(configuration, agrees) >= acceptSize(configuration);
  }

  /// Whether every prepare quorum contains a node that satisfies `agrees`.
  boolean meetsEveryPrepareQuorum(Configuration configuration, Predicate<NodeId> agrees) {
    int others = configuration.voters().size() - count(configuration, agrees);
    return others < prepareSize(configuration);
  }

  private int prepareSize(Configuration configuration) {
    return areMajorities() ? configuration.majority() : prepare;
  }

  private int acceptSize(Configuration configuration) {
    return areMajorities() ? configuration.majority() : accept;
  }

  private static int count(Configuration configuration, Predicate<NodeId> agrees) {
    List<NodeId> voters = configuration.voters();
    int count = 0;
    for (NodeId voter : voters) {
      count += agrees.test(voter) ? 1 : 0;
    }
    return count;
  }

  @Override
  public String toString() {
    return areMajorities() ? "majorities" : "prepare=" + prepare + " accept=" + accept;
  }

  /// @deprecated use [#areValidFor]
  @Deprecated
  @SuppressWarnings("InlineMeSuggester") // its annotation would be a dependency
  public boolean fit(Configuration configuration) {
    return areValidFor(configuration);
  }
}

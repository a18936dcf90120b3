package io.quorate.protocol.multipaxos;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.NodeId;
import java.util.Comparator;

/// Identifies an attempt to lead. Every node has its own ballots and uses each only once, even
/// across restarts: it takes one above the highest that it has promised, and promises it durably
/// before it sends any message with it (Paxos Made Simple §2.2, Paxos Made Live §4.2.1).
///
/// @param round the ballot with the larger round is higher
/// @param node the only proposer of the ballot; decides between ballots of the same round
public record Ballot(long round, NodeId node) implements Comparable<Ballot> {
  /// Below all ballots in use.
  public static final Ballot NONE = new Ballot(0, new NodeId(0));

  private static final Comparator<Ballot> ORDER =
      Comparator.comparingLong(Ballot::round).thenComparing(Ballot::node);

  @Override
  public int compareTo(Ballot other) {
    return ORDER.compare(this, other);
  }

  boolean isAbove(Ballot other) {
    return compareTo(other) > 0;
  }

  /// The lowest ballot of this owner with a higher round.
  ///
  /// Each voter has its own rounds: of three voters the first has rounds 1, 5, 9, the second 2, 6,
  /// 10, the third 3, 7, 11. So two voters never lead in the same round, a round identifies the
  /// leader that first proposed a value, and the no-op of a later leader voids what earlier ones
  /// have proposed ([Value]).
  ///
  /// Rounds 4, 8, 12 belong to all nodes that were voters before, see [MultiPaxos#mayLead]. Two of
  /// these may lead in the same round, and so may a node of a release that uses every round. A
  /// command that is lost between two such leaders ends by its time limit.
  Ballot next(NodeId owner, Configuration members) {
    int shares = members.voters().size() + 1;
    int share = members.voters().indexOf(owner) + 1;
    long above = round + 1;
    return new Ballot(above + Math.floorMod(share - above, shares), owner);
  }

  @Override
  public String toString() {
    return round + "." + node;
  }
}

package io.quorate.protocol.paxos;

import io.quorate.protocol.NodeId;
import java.util.List;

/// How the learners are informed (§2.3): acceptors send to the distinguished learners, and each of
/// these sends the chosen value to the others. With `a` acceptors, `l` learners and `d`
/// distinguished ones, a proposal costs `a * d + d * (l - d)` messages. All learners learn the
/// value if one distinguished learner is alive.
///
/// @param distinguished some of `all`, at least one
public record Learners(List<NodeId> all, List<NodeId> distinguished) {
  /// @throws IllegalArgumentException if none is distinguished, or one is not in `all`
  public Learners {
    all = all.stream().sorted().distinct().toList();
    distinguished = distinguished.stream().sorted().distinct().toList();
    if (distinguished.isEmpty() || !all.containsAll(distinguished)) {
      throw new IllegalArgumentException(
          "the distinguished learners must be some of %s: %s".formatted(all, distinguished));
    }
  }

  /// Every acceptor sends to every learner. Fastest, with the most messages.
  public static Learners allToAll(List<NodeId> all) {
    return new Learners(all, all);
  }

  /// One distinguished learner. Fewest messages, but if it fails, no learner learns anything.
  public static Learners through(NodeId one, List<NodeId> all) {
    return new Learners(all, List.of(one));
  }

  /// Several distinguished learners: a compromise between the two.
  public static Learners throughSome(List<NodeId> some, List<NodeId> all) {
    return new Learners(all, some);
  }

  /// The learners that this one informs.
  List<NodeId> toldBy(NodeId learner) {
    return distinguished.contains(learner)
        ? all.stream().filter(each -> !distinguished.contains(each)).toList()
        : List.of();
  }
}

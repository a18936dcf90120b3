package io.quorate.runtime;

import static org.apiguardian.api.API.Status.INTERNAL;

import io.quorate.protocol.Configuration;
import io.quorate.protocol.Event.ChangeRefused.Reason;
import io.quorate.protocol.NodeId;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apiguardian.api.API;

/// A change of the members that the leader refuses because it may take away the last good copy of a
/// value. The objection is `QUORUM_AT_RISK`.
///
/// @param isDamaged whether all remaining voters have reported damage. If not, some have not
///   answered
@API(status = INTERNAL)
public record HeldChange(List<NodeId> leaving, List<NodeId> remaining, boolean isDamaged) {
  public HeldChange {
    leaving = List.copyOf(leaving);
    remaining = List.copyOf(remaining);
  }

  public static HeldChange of(Configuration current, Configuration target, boolean isDamaged) {
    return new HeldChange(leaving(current, target), target.voters(), isDamaged);
  }

  /// Whether this is why the leader has given this objection to a change.
  public boolean explains(Configuration target, Reason objection) {
    return objection == Reason.QUORUM_AT_RISK && remaining.equals(target.voters());
  }

  /// The members that a change removes, and the voters that it makes learners.
  public static List<NodeId> leaving(Configuration current, Configuration target) {
    return current.members().stream()
        .filter(node -> current.isVoter(node) ? !target.isVoter(node) : !target.isMember(node))
        .toList();
  }

  /// Says for operators which copy the group keeps, and why.
  ///
  /// @param group such as `keyspace orders`
  public String describe(String group, Function<NodeId, String> names) {
    return "%s keeps its copy on %s, which may be the last good one: its files on %s %s"
        .formatted(
            group,
            list(leaving, names),
            list(remaining, names),
            isDamaged ? "are damaged" : "are not confirmed to be intact yet");
  }

  private static String list(List<NodeId> nodes, Function<NodeId, String> names) {
    return nodes.stream().map(names).collect(Collectors.joining(", "));
  }
}

package io.quorate.server.cluster;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.event.EventNames;
import java.util.Map;
import java.util.Optional;

/// The names of members and keyspaces, for the log.
///
/// @param founders ids by name, for the time until the members have published their names
record ClusterNames(ClusterState state, Map<String, Long> founders) implements EventNames {
  @Override
  public Optional<String> group(long group) {
    return state.catalogue().ofGroup(group).map(KeyspaceEntry::title);
  }

  @Override
  public Optional<String> node(NodeId node) {
    return state.members().stream()
        .filter(member -> member.id() == node.value())
        .map(Member::name)
        .filter(name -> !name.isEmpty())
        .findFirst()
        .or(() ->
            founders.entrySet().stream()
                .filter(founder -> founder.getValue() == node.value())
                .map(Map.Entry::getKey)
                .findFirst());
  }
}

/// The replicated state of a cluster: its members, the [Catalogue] of its groups, its users and its
/// alarms, with their commands and formats. [ClusterState] is the state machine, and is
/// authoritative for all groups.
@org.jspecify.annotations.NullMarked
package io.quorate.server.cluster;

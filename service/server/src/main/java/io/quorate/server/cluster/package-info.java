/// Cluster membership: the list of members, how it changes, how each group adopts a change, and how
/// a starting server finds its own member id.
///
/// Entry type: [io.quorate.server.cluster.Membership]. The members are stored in one replicated
/// state machine, [io.quorate.server.cluster.ClusterState]. It is authoritative: the leader of each
/// group adapts the configuration of its group to it ([io.quorate.runtime.MemberDriver]). A server
/// that is not a member yet asks existing members over the peer port
/// ([io.quorate.server.cluster.ClusterInfo]).
///
/// This package does not depend on etcd's messages or error texts.
package io.quorate.server.cluster;

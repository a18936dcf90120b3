package io.quorate.server.service.quorate;

import io.quorate.memory.MemoryAccounts;
import io.quorate.runtime.peer.MemberVersion;
import io.quorate.runtime.version.ClusterVersion;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Settings of a node that [ReplicaService] reports.
///
/// @param leaseDriftPercent allowed clock drift for lease reads; 0 if they are disabled
/// @param leaderPriority preference of this node as a leader
/// @param now the node's clock, to which times in a replica's status refer
/// @param clusterVersion the present one
/// @param memberVersions the releases of the members, as far as the node knows them now
/// @param timeline that of the cluster, as far as the node knows
/// @param memory the accounts of the node
public record ReplicaSettings(
    Duration electionTimeout,
    int leaseDriftPercent,
    int leaderPriority,
    LongSupplier now,
    Supplier<ClusterVersion> clusterVersion,
    Supplier<List<MemberVersion>> memberVersions,
    LongSupplier timeline,
    MemoryAccounts memory) {}

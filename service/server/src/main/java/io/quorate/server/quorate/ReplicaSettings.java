package io.quorate.server.quorate;

import java.time.Duration;
import java.util.function.LongSupplier;

/// Settings of a node that [ReplicaService] reports.
///
/// @param leaseDriftPercent allowed clock drift for lease reads; 0 if they are disabled
/// @param leaderPriority preference of this node as a leader
/// @param now the node's clock, to which times in a replica's status refer
public record ReplicaSettings(
    Duration electionTimeout, int leaseDriftPercent, int leaderPriority, LongSupplier now) {}

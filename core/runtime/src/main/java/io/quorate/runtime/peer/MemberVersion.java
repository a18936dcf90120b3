package io.quorate.runtime.peer;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.version.ClusterVersion;
import java.util.Optional;

/// What a node knows about the release of a member.
///
/// @param release the last known one; empty if the member has named none since this node started,
///   which release 0.1 never does
/// @param pin empty if the member has none below its release, or is not connected
/// @param takesPart whether the member is connected and negotiates the cluster version
public record MemberVersion(
    NodeId id, Optional<ClusterVersion> release, Optional<ClusterVersion> pin, boolean takesPart) {}

package io.quorate.server.members.placement;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.Group;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.server.cluster.ClusterAnswer;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.cluster.PlacementCommand;

/// Keeps this server's zone in the [io.quorate.server.cluster.PlacementSettings] equal to its flag.
/// The zone is not part of the [io.quorate.server.members.change.MemberRegistration], because the
/// cluster version may allow it only long after the start.
@SuppressWarnings("exports") // only this module uses it
public final class ZonePublisher {
  private final ClusterState state;
  private final Group<ClusterState, ClusterAnswer> cluster;
  private final NodeId self;
  private final String zone;
  private boolean isSubmitting;

  /// @param zone empty for none
  public ZonePublisher(
      ClusterState state, Group<ClusterState, ClusterAnswer> cluster, String zone) {
    this.state = state;
    this.cluster = cluster;
    this.self = cluster.status().engine().self();
    this.zone = zone;
  }

  /// To be called regularly, on the node's thread.
  public void reconcile(ClusterVersion version) {
    if (!isSubmitting
        && !state.placementSettings().zoneOf(self).equals(zone)
        && ClusterState.supportsPlacement(version)
        && state.memberIds().contains(self)) {
      isSubmitting = true;
      cluster.submit(new PlacementCommand.SetZone(self, zone).encode(), _ -> isSubmitting = false);
    }
  }
}

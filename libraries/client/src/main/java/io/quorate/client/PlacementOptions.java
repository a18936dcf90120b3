package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.api.keyspace.ConfigurePlacementRequest;
import io.quorate.api.keyspace.PlacementPolicy;
import java.time.Duration;
import org.apiguardian.api.API;

/// A change of the cluster's [rules for placing replicas][ClusterPlacement.Policy]. A setting that
/// is not named keeps its value. Immutable.
@API(status = STABLE)
public final class PlacementOptions {
  /// Names no setting.
  public static final PlacementOptions NONE =
      new PlacementOptions(PlacementPolicy.getDefaultInstance());

  private final PlacementPolicy message;

  private PlacementOptions(PlacementPolicy message) {
    this.message = message;
  }

  /// @param count 0 for a replica on every member
  public PlacementOptions withDefaultReplicas(int count) {
    return new PlacementOptions(message.toBuilder().setDefaultReplicas(count).build());
  }

  /// Running moves continue during a pause.
  public PlacementOptions withPaused(boolean paused) {
    return new PlacementOptions(message.toBuilder().setPaused(paused).build());
  }

  /// @param downtime at least a second
  public PlacementOptions withReplaceAfter(Duration downtime) {
    return new PlacementOptions(
        message.toBuilder().setReplaceAfterMillis(downtime.toMillis()).build());
  }

  /// @param count from 1 to 100
  public PlacementOptions withConcurrentMoves(int count) {
    return new PlacementOptions(message.toBuilder().setConcurrentMoves(count).build());
  }

  ConfigurePlacementRequest request() {
    return ConfigurePlacementRequest.newBuilder().setPolicy(message).build();
  }
}

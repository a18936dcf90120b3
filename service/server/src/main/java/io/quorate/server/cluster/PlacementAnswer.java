package io.quorate.server.cluster;

/// The result of a [PlacementCommand].
public sealed interface PlacementAnswer extends ClusterAnswer {
  record Changed(PlacementSettings settings) implements PlacementAnswer {}

  /// The command names a server that is not a member. Nothing has changed.
  record MemberGone() implements PlacementAnswer {}
}

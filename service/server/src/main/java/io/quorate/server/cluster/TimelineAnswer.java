package io.quorate.server.cluster;

/// The result of a [TimelineCommand].
///
/// @param timeline that of the cluster after the command
public record TimelineAnswer(long timeline) implements ClusterAnswer {}

package io.quorate.server.cluster;

/// The result of a command to [ClusterState].
public interface ClusterAnswer {}

package io.quorate.server.cluster;

/// The result of a command to [ClusterState].
public sealed interface ClusterAnswer
    permits MemberAnswer,
        KeyspaceAnswer,
        AuthAnswer,
        AlarmAnswer,
        PlacementAnswer,
        TimelineAnswer,
        ArchiveAnswer {}

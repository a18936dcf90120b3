package io.quorate.server.cluster;

import io.quorate.server.auth.AuthAnswer;

/// The result of a command to [ClusterState].
public sealed interface ClusterAnswer
    permits MemberAnswer,
        KeyspaceAnswer,
        AuthAnswer,
        AlarmAnswer,
        PlacementAnswer,
        TimelineAnswer,
        ArchiveAnswer {}

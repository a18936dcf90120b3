package io.quorate.server.cluster;

/// The result of an [ArchiveCommand].
///
/// @param before the archives before the command
public record ArchiveAnswer(ArchiveList before, ArchiveList after) implements ClusterAnswer {}

package io.quorate.runtime.recovery;

import io.quorate.runtime.codec.SnapshotMetadata;
import io.quorate.wal.snapshot.Snapshot;

/// A snapshot that was found when the node started.
public record RecoveredSnapshot(Snapshot stored, SnapshotMetadata metadata) {}

package io.quorate.server.service.archive;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.quorate.server.cluster.ClusterState;
import io.quorate.server.service.backup.ArchivedSettings;
import java.util.List;

/// The hash of the [ArchivedSettings], which is computed only after they have changed. Thread-safe.
public final class SettingsHash {
  private List<Object> hashed = List.of();
  private ByteString hash = ByteString.EMPTY;

  synchronized ByteString of(ClusterState state) {
    List<Object> sources =
        List.of(
            state.timeline(),
            state.auth(),
            state.catalogue(),
            state.placementSettings(),
            state.usedRevisions());
    if (!sources.equals(hashed)) {
      hash =
          ByteString.copyFrom(
              Hashing.sha256().hashBytes(ArchivedSettings.of(state).toByteArray()).asBytes());
    }
    hashed = sources;
    return hash;
  }
}

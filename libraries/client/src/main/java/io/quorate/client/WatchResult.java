package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import java.util.List;
import org.apiguardian.api.API;

/// What a [Watch] returns.
@API(status = STABLE)
public sealed interface WatchResult {
  /// Keys have changed.
  ///
  /// @param revision that of the last event
  /// @param events all that the watch has to return of one or more revisions, in their order
  record Changed(long revision, List<WatchEvent> events) implements WatchResult {
    public Changed {
      events = List.copyOf(events);
    }
  }

  /// Changes before this revision are lost, because they were compacted before the watch could
  /// return them. The watch continues with this revision. To know the state of the keys, read them.
  record Compacted(long revision) implements WatchResult {}
}

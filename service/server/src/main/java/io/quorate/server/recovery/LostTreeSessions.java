package io.quorate.server.recovery;

import io.quorate.kv.Command;
import io.quorate.kv.state.KvStore;
import java.util.List;

/// Ends ZooKeeper's sessions in a recovery that keeps the revisions of other keyspaces. Other
/// recoveries need no further command, because no session continues across skipped zxids.
final class LostTreeSessions {
  /// A skip has no effect if clients have reached its revision before it is executed. They make far
  /// fewer changes than this in the time of one request.
  private static final long SKIPPED_ZXIDS = 100_000_000;

  private LostTreeSessions() {}

  /// A skip is better than a revocation, which frees the locks of a session before its timeout.
  ///
  /// @param canSkip whether the cluster version allows [Command.SkipRevisions]
  /// @return nothing for a store without such sessions
  static List<Command> endings(KvStore store, boolean canSkip) {
    if (!store.hasTree() || !store.hasLeases()) {
      return List.of();
    }
    return canSkip
        ? List.of(new Command.SkipRevisions(store.revision() + SKIPPED_ZXIDS))
        : store.leasesAfter(0).stream()
            .<Command>map(lease -> new Command.RevokeLease(lease.id()))
            .toList();
  }
}

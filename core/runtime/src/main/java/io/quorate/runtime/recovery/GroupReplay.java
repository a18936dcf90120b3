package io.quorate.runtime.recovery;

import io.quorate.protocol.Content;
import io.quorate.runtime.StateMachine;
import io.quorate.wal.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/// Applies the stored log of a group to a state machine, outside of a node.
final class GroupReplay {
  private GroupReplay() {}

  /// Brings a state machine to the state after some entries that follow the group's snapshot. It
  /// gets the group's time as in a replica, since sessions depend on it.
  ///
  /// @param between runs before the first entry, and after each command
  /// @throws IOException if the snapshot cannot be read
  static void run(
      SnapshotStore snapshots,
      RecoveredState.Group group,
      List<Content> entries,
      StateMachine<?> stateMachine,
      Runnable between)
      throws IOException {
    long millis = 0;
    long index = 0;
    if (group.snapshot().isPresent()) {
      RecoveredSnapshot snapshot = group.snapshot().get();
      try (InputStream content = snapshots.content(snapshot.stored())) {
        stateMachine.load(content, snapshots.files(snapshot.stored())).run();
      }
      index = snapshot.stored().index();
      millis = snapshot.metadata().millis();
      if (millis > 0) {
        stateMachine.time(millis);
      }
    }
    between.run();
    for (Content content : entries) {
      index++;
      switch (content) {
        case Content.Command(_, var payload) -> {
          var _ = stateMachine.begin(index, payload).complete();
          between.run();
        }
        case Content.Clock time -> {
          millis = Math.max(millis, time.millis());
          stateMachine.time(millis);
        }
        case Content.Membership _, Content.Empty _, Content.NoOp _ -> {}
      }
    }
  }
}

package io.quorate.server.service.archive;

import com.google.common.collect.AbstractIterator;
import io.grpc.Status;
import io.quorate.kv.Change;
import io.quorate.kv.Changes;
import io.quorate.kv.ExpiredViewException;
import io.quorate.kv.KeyValue;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The changes between two revisions, from states of a replica with different compactions.
final class ChangesBetween extends AbstractIterator<KeyValue> {
  private final List<Changes> states;
  private final long last;
  private final Runnable onLoss;
  private Iterator<Change> changes = Collections.emptyIterator();

  /// The revision with which [#changes] end.
  private long reached;

  /// Whether the newest state lacks some of [#changes].
  private boolean isCompacted;

  /// @param states the oldest first
  /// @param onLoss runs if the files of compacted changes were reclaimed
  ChangesBetween(List<Changes> states, long after, long last, Runnable onLoss) {
    this.onLoss = onLoss;
    this.states = states;
    this.reached = after;
    this.last = last;
  }

  @Override
  protected @Nullable KeyValue computeNext() {
    try {
      return read();
    } catch (ExpiredViewException e) {
      if (!isCompacted) {
        throw e; // the next call may find the changes in the files that have replaced these
      }
      onLoss.run();
      throw Status.OUT_OF_RANGE
          .withDescription(
              "quorate: the changes are compacted, and this member has reclaimed their disk space")
          .asRuntimeException();
    }
  }

  private @Nullable KeyValue read() {
    while (!changes.hasNext()) {
      if (reached >= last) {
        return endOfData();
      }
      Changes state = stateAfter(reached);
      isCompacted = reached < states.getLast().compactRevision();
      changes = state.from(reached + 1);
      reached = state.revision();
    }
    KeyValue change = changes.next().kv();
    return change.modRevision() <= last ? change : endOfData();
  }

  /// The revision of a compaction may lack changes, so it does not count as kept.
  private Changes stateAfter(long revision) {
    return states.reversed().stream()
        .filter(state -> state.compactRevision() <= revision && revision < state.revision())
        .findFirst()
        .orElseThrow(() ->
            Status.OUT_OF_RANGE
                .withDescription(
                    "quorate: the changes after revision %d are compacted".formatted(revision))
                .asRuntimeException());
  }
}

package io.quorate.simulator.invariant;

import io.quorate.protocol.raft.EntryId;
import java.util.ArrayList;
import java.util.List;

/// The entries that any node has known to be committed.
final class CommittedEntries {
  private final List<Long> terms = new ArrayList<>();

  /// A group that is founded from a snapshot begins with the last entry that this covers.
  private long firstIndex = 1;

  /// The last entry, or [EntryId#NONE].
  EntryId last() {
    return terms.isEmpty() ? EntryId.NONE : new EntryId(terms.getLast(), lastIndex());
  }

  long lastIndex() {
    return firstIndex + terms.size() - 1;
  }

  long termAt(long index) {
    return terms.get(Math.toIntExact(index - firstIndex));
  }

  void add(long index, long term) {
    if (terms.isEmpty()) {
      firstIndex = index;
    }
    terms.add(term);
  }
}

package io.quorate.simulator.invariant;

import io.quorate.protocol.raft.Entry;
import io.quorate.protocol.raft.EntryId;
import io.quorate.runtime.codec.NodeRecord;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Rule;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Raft's log matching: if two logs have an entry with the same index and term, then this entry and
/// all entries before it are equal (figure 3). It is enough to check for each written entry that
/// every other entry with its index and term has the same content and follows an entry of the same
/// term.
final class LogMatching implements Observer.OnSubmit {
  private static final Rule RULE = Rule.of(LogMatching.class);

  private record Seen(Entry entry, long previousTerm) {}

  private final Map<EntryId, Seen> seen = new HashMap<>();

  @Override
  public void onSubmit(Member member, NodeRecord record) {
    if (record instanceof NodeRecord.RaftEntries(_, var entries)) {
      check(member, entries);
    }
  }

  private void check(Member member, List<Entry> entries) {
    long previousTerm = member.submitted().termAt(entries.getFirst().index() - 1);
    for (Entry entry : entries) {
      Seen other = seen.get(entry.id());
      if (other == null) {
        seen.put(entry.id(), new Seen(entry, previousTerm));
      } else {
        RULE.require(
            other.previousTerm == previousTerm && other.entry.equals(entry),
            "node %s writes %s after term %d, where another log has %s",
            member.id(),
            entry,
            previousTerm,
            other);
      }
      previousTerm = entry.term();
    }
  }
}

package io.quorate.protocol.multipaxos;

import io.quorate.protocol.Content;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The values that a new leader has to propose before its own ones, so that nothing that may be
/// chosen is replaced (P2c of Paxos Made Simple §2.2, and the end of §3). For each slot this is the
/// value that a prepare quorum has accepted in the highest ballot. If none of the quorum has
/// accepted a value, no value can be chosen there, and the leader fills the slot with an empty one.
///
/// Example: the leaders of ballots 1 and 2 have crashed, and so has acceptor 2. The leader of
/// ballot 3 gets promises from acceptors 1 and 3, which are a majority:
///
/// | slot | acceptor 1 | acceptor 2 (unknown to the leader) | acceptor 3 | proposed in ballot 3 |
/// | --- | --- | --- | --- | --- |
/// | 1 | `a` in ballot 1 | `a` in ballot 1 | nothing | `a`: it may be chosen, and is |
/// | 2 | `b` in ballot 1 | nothing | empty in ballot 2 | empty: the leader of ballot 2 knew that `b` was not chosen |
/// | 3 | nothing | `c` in ballot 1 | nothing | empty: neither 1 nor 3 has accepted a value, so none is chosen |
/// | 4 | `d` in ballot 1 | nothing | nothing | `d`: acceptor 2 might have accepted it, too |
///
/// **Configurations.** After a configuration a leader proposes nothing until that is chosen. So if
/// the quorum reports a configuration in slot 5 and a value in slot 6, only one of them can be
/// chosen:
///
/// | slot 5 | slot 6 | conclusion |
/// | --- | --- | --- |
/// | configuration in ballot 1 | `x` in ballot 2 | The leader of ballot 2 had proposed something else in slot 5. The configuration is not chosen, and is dropped. |
/// | configuration in ballot 2 | `x` in ballot 1 | The leader of ballot 2 had found that `x` is not chosen. The value is dropped. |
final class SafeValues {
  private SafeValues() {}

  /// The values for consecutive slots after the chosen ones.
  ///
  /// @param chosen all slots up to here are chosen
  /// @param accepted by a prepare quorum of the members that decide about these slots
  static List<Value> after(long chosen, Collection<Accepted> accepted) {
    TreeMap<Long, Accepted> highest = new TreeMap<>();
    for (Accepted each : accepted) {
      if (each.slot() > chosen) {
        highest.merge(each.slot(), each, SafeValues::higher);
      }
    }
    dropWhatConfigurationsExclude(highest);
    List<Value> values = new ArrayList<>();
    for (Accepted each : highest.values()) {
      while (chosen + values.size() + 1 < each.slot()) {
        values.add(Value.EMPTY);
      }
      values.add(each.value());
    }
    return values;
  }

  private static Accepted higher(Accepted one, Accepted other) {
    return other.ballot().isAbove(one.ballot()) ? other : one;
  }

  private static void dropWhatConfigurationsExclude(NavigableMap<Long, Accepted> highest) {
    for (Accepted each : List.copyOf(highest.values())) {
      if (each.value().content() instanceof Content.Membership) {
        boolean isSuperseded =
            highest.tailMap(each.slot(), false).values().stream()
                .anyMatch(later -> later.ballot().isAbove(each.ballot()));
        if (!isSuperseded) {
          highest.tailMap(each.slot(), false).clear();
          return;
        }
        highest.remove(each.slot());
      }
    }
  }
}

package io.quorate.server.service.backup;

import static java.util.stream.Collectors.joining;

import io.quorate.bytes.Bytes;
import io.quorate.runtime.recovery.ReadOnlyNode;
import io.quorate.server.keyspace.Keyspaces;
import io.quorate.transaction.DecisionLogMachine;
import io.quorate.transaction.InterruptedTransactions;
import io.quorate.transaction.InterruptedTransactions.Interrupted;
import io.quorate.transaction.InterruptedTransactions.Part;
import io.quorate.transaction.InterruptedTransactions.PartState;
import io.quorate.transaction.InterruptedTransactions.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/// The transactions that are prepared at the end of a keyspace's log on a stopped member. A client
/// may have been told of a commit before the keyspace has written the keys. So the outcomes are
/// looked up as in a recovery of the quorum: in the decision log, and in the other keyspaces.
///
/// @param commits the commands that write the committed ones
/// @param warnings a line for each of the others
record PreparedTransactions(List<Bytes> commits, List<String> warnings) {
  private static final int KEYS_NAMED_MAX = 10;

  /// @param replicas the groups of the keyspaces that the member can replay, by name
  static PreparedTransactions find(
      ReadOnlyNode node, String keyspace, long group, Map<String, Long> replicas)
      throws IOException {
    DecisionLogMachine decisions = new DecisionLogMachine();
    if (node.extent(Keyspaces.DECISIONS_GROUP).isPresent()) {
      node.replay(Keyspaces.DECISIONS_GROUP, decisions, List.of());
    }
    InterruptedTransactions all = new InterruptedTransactions();
    node.replay(group, all.replay(keyspace, group), List.of());
    SortedSet<String> others = new TreeSet<>();
    for (Interrupted each : preparedIn(keyspace, all.list(decisions))) {
      if (each.status() != Status.COMMITTED) {
        each.parts().forEach(part -> others.add(part.keyspace()));
      }
    }
    others.remove(keyspace);
    for (String name : others) {
      Long other = replicas.get(name);
      if (other != null) {
        node.replay(other, all.replay(name, other), List.of());
      }
    }
    List<Interrupted> committed = new ArrayList<>();
    List<String> warnings = new ArrayList<>();
    for (Interrupted each : preparedIn(keyspace, all.list(decisions))) {
      if (each.status() == Status.COMMITTED) {
        committed.add(each);
      } else {
        warnings.add(warning(each, keyspace));
      }
    }
    return new PreparedTransactions(
        all.completions(committed).getOrDefault(group, List.of()), warnings);
  }

  private static List<Interrupted> preparedIn(String keyspace, List<Interrupted> all) {
    return all.stream()
        .filter(each -> each.parts().stream().anyMatch(part -> isPreparedIn(keyspace, part)))
        .toList();
  }

  private static boolean isPreparedIn(String keyspace, Part part) {
    return part.keyspace().equals(keyspace) && part.state() == PartState.PREPARED;
  }

  private static String warning(Interrupted transaction, String keyspace) {
    List<Bytes> keys =
        transaction.parts().stream()
            .filter(part -> isPreparedIn(keyspace, part))
            .flatMap(part -> part.keys().stream())
            .toList();
    return "transaction %s is prepared, but this member knows of no commit; the file lacks its writes to these keys: %s%s"
        .formatted(
            transaction.id(),
            keys.stream().limit(KEYS_NAMED_MAX).map(Bytes::toUtf8).collect(joining(", ")),
            keys.size() > KEYS_NAMED_MAX
                ? " and %,d more".formatted(keys.size() - KEYS_NAMED_MAX)
                : "");
  }
}

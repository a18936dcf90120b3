package io.quorate.transaction;

import io.quorate.kv.TransactionPart;
import io.quorate.protocol.NodeId;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// A request to commit a transaction whose client has read all that it needs.
///
/// @param parts what it has read and what it writes, by keyspace
/// @param readIn the [Participant#id] of the keyspaces that were read, as far as the client knows
///   it. Another keyspace may have the name by now
/// @param histories of the keyspaces that were read
///   ([io.quorate.runtime.session.Sessions#history]), as far as the client knows them. A keyspace
///   may have been restored by now
/// @param answer when the client is answered
public record Transaction(
    SortedMap<String, TransactionPart> parts,
    SortedMap<String, NodeId> readIn,
    SortedMap<String, Long> histories,
    AnswerWhen answer) {
  /// When a commit is answered.
  public enum AnswerWhen {
    /// When the decision is durable. Linearizable reads wait until it is applied, serializable ones
    /// may not see it yet.
    DECIDED,
    /// When all keyspaces have applied it.
    APPLIED
  }

  public Transaction {
    parts = Collections.unmodifiableSortedMap(new TreeMap<>(parts));
    readIn = Collections.unmodifiableSortedMap(new TreeMap<>(readIn));
    histories = Collections.unmodifiableSortedMap(new TreeMap<>(histories));
  }

  /// A transaction that is answered when it is decided.
  public static Transaction of(Map<String, TransactionPart> parts) {
    return new Transaction(
        new TreeMap<>(parts), new TreeMap<>(), new TreeMap<>(), AnswerWhen.DECIDED);
  }

  /// Whether this keyspace is the one that the client has read under its name, as far as the client
  /// knows.
  boolean fits(Participant keyspace) {
    NodeId id = keyspace.id();
    return readIn.getOrDefault(keyspace.name(), id).equals(id);
  }
}

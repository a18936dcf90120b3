package io.quorate.server.base.rpc;

import io.quorate.api.election.CampaignRequest;
import io.quorate.api.election.LeaderRequest;
import io.quorate.api.lock.LockRequest;
import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.Compare;
import io.quorate.kv.Compare.Operand;
import io.quorate.kv.Compare.Relation;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// The range of keys in which clients wait for a lock or an election: all that begin with its name
/// and a slash.
public record QueueKeys(Bytes prefix, Bytes end) {
  /// A waiting call has its own key, both ends of the range, and the key that it has found.
  private static final int KEYS_OF_CALL = 4;

  public static QueueKeys of(Bytes name) {
    return new QueueKeys(concat(name, "/"), concat(name, "0")); // '0' follows '/'
  }

  /// The memory of the keys that a call builds from the name in its request; 0 for requests without
  /// such a name.
  public static long bytesFor(Object request) {
    long nameBytes =
        switch (request) {
          case LockRequest lock -> lock.getName().size();
          case CampaignRequest campaign -> campaign.getName().size();
          case LeaderRequest leader -> leader.getName().size();
          default -> 0;
        };
    return KEYS_OF_CALL * nameBytes;
  }

  /// The key of the client with this lease.
  public Bytes key(long lease) {
    return concat(prefix, Long.toString(lease, 16));
  }

  /// Deletes the key of a call that leaves, unless a later call with the same lease has written it.
  /// That one may hold the lock.
  ///
  /// @param revision at which the leaving call has written the key
  public static Command.Txn deletionUnlessWritten(Bytes key, long revision) {
    Compare isUnchanged = new Compare(key, Relation.EQUAL, new Operand.ModRevision(revision));
    return new Command.Txn(List.of(isUnchanged), List.of(new Command.DeleteRange(key)), List.of());
  }

  private static Bytes concat(Bytes name, String more) {
    byte[] tail = more.getBytes(StandardCharsets.US_ASCII);
    byte[] all = new byte[name.length() + tail.length];
    name.copyRange(0, name.length(), all, 0);
    System.arraycopy(tail, 0, all, name.length(), tail.length);
    return Bytes.wrap(all);
  }
}

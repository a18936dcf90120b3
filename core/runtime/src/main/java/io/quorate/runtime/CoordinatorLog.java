package io.quorate.runtime;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.TransactionId;
import java.util.List;
import java.util.SortedMap;

/// The commits that this node's coordinator has decided by classic two-phase commit, as earlier
/// releases offered it. They are records of the node's log.
///
/// A transaction without a record was not committed, if the log is complete for its epoch
/// ([#isComplete]). A log that was rebuilt after damage is not complete for earlier epochs: whether
/// their transactions were committed is unknown.
///
/// Used on the node's thread.
public interface CoordinatorLog {
  /// Whether every commit of the epoch has a record here until it has ended.
  boolean isComplete(long epoch);

  /// All participants have carried out the commit. If this record is lost, they are informed again.
  void end(TransactionId transaction);

  /// Takes over the commits of another log of this coordinator, before this one is used.
  ///
  /// @param commits those that have not ended
  /// @param all whether these are certainly all
  /// @param durable called when the other log is not needed any more
  void adopt(SortedMap<TransactionId, List<NodeId>> commits, boolean all, Runnable durable);

  /// The commits that have not ended, and their participants.
  SortedMap<TransactionId, List<NodeId>> commits();

  boolean isCommitted(TransactionId transaction);
}

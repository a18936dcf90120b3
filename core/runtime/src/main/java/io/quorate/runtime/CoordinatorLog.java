package io.quorate.runtime;

import static org.apiguardian.api.API.Status.INTERNAL;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.commit.TransactionId;
import java.util.List;
import java.util.SortedMap;
import org.apiguardian.api.API;

/// The commits that this node's coordinator has decided by classic two-phase commit, as earlier
/// releases offered it. They are records of the node's log.
///
/// A transaction without a record was not committed, if the log is complete for its epoch
/// ([#isComplete]). A log that was rebuilt after damage is not complete for earlier epochs: whether
/// their transactions were committed is unknown.
///
/// Used on the node's thread.
@API(status = INTERNAL)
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

  /// Prepares the log for the commits of an epoch. A log without commits is complete from this
  /// epoch on.
  ///
  /// @param epoch one in which nothing was committed before
  /// @param then called when transactions of this epoch may be prepared
  /// @deprecated nothing commits by classic two-phase commit; transactions use the decision log
  @Deprecated
  void begin(long epoch, Runnable then);

  /// Whether a commit may be written now. The last part of a full disk is kept for votes.
  ///
  /// @deprecated nothing commits by classic two-phase commit; transactions use the decision log
  @Deprecated
  boolean hasRoom();

  /// Records a commit.
  ///
  /// @param durable called when the commit is durable; never if the disk fails
  /// @deprecated nothing commits by classic two-phase commit; transactions use the decision log
  @Deprecated
  void commit(TransactionId transaction, List<NodeId> participants, Runnable durable);

  /// How many commits have not ended.
  ///
  /// @deprecated use [#commits]
  @Deprecated
  default int size() {
    return commits().size();
  }
}

package io.quorate.protocol.commit;

import java.util.List;

/// A process of one transaction: its coordinator, a participant or an acceptor.
///
/// It is a pure state machine, like an [io.quorate.protocol.Engine]. The host runs one for each
/// transaction, and adds the transaction's id to its messages and records.
///
/// After a crash the host creates the process from the transaction's records in its log. Its first
/// input is then [CommitInput.Restarted].
public interface CommitProcess {
  /// The only way to change a process. The host carries out one effect after the other, each when
  /// the one before is complete, and all of them before the next step. So no message leaves before
  /// the record that it depends on is durable.
  List<CommitEffect> step(CommitInput input);

  Status status();

  /// The status of a process, for operators and tests.
  ///
  /// @param phase in the protocol
  /// @param inDoubt whether it has voted Yes and does not know the outcome. It holds locks until it
  ///   does
  /// @param ended whether it has nothing left to do but to answer inquiries
  record Status(String phase, boolean inDoubt, boolean ended) {}
}

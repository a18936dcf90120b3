package io.quorate.protocol.zab;

import io.quorate.protocol.Message;
import java.util.Comparator;
import java.util.List;

/// The messages between a leader and its followers, with the paper's names in the comments.
public sealed interface ZabMessage extends Message {
  /// What a leader, or a process that wants to lead, sends to followers.
  sealed interface FromLeader extends ZabMessage {}

  /// What followers answer.
  sealed interface FromFollower extends ZabMessage {}

  // ---- instead of a leader oracle

  /// The sender wants to lead, and has no epoch yet.
  record Nomination() implements FromLeader {
    @Override
    public String toString() {
      return "Nomination";
    }
  }

  /// The sender leads this epoch.
  ///
  /// @param last the last transaction that it has proposed
  /// @param committed the last one that is committed
  record Heartbeat(long epoch, Zxid last, Zxid committed) implements FromLeader {
    @Override
    public String toString() {
      return "Heartbeat epoch=%d last=%s committed=%s".formatted(epoch, last, committed);
    }
  }

  // ---- phase 1, discovery

  /// CEPOCH. A follower tells a prospective leader which epoch it has promised last.
  record CurrentEpoch(long epoch) implements FromFollower {
    @Override
    public String toString() {
      return "CurrentEpoch " + epoch;
    }
  }

  /// NEWEPOCH. The leader proposes an epoch that is later than all that it was told.
  record NewEpoch(long epoch) implements FromLeader {
    @Override
    public String toString() {
      return "NewEpoch " + epoch;
    }
  }

  /// ACK-E. The follower has promised the epoch, and sends its history.
  ///
  /// @param accepted the last epoch whose leader the follower has accepted
  record AckEpoch(long epoch, long accepted, List<Transaction> history) implements FromFollower {
    /// Which history is the latest. The epoch of the leader that a follower has accepted counts
    /// more than the last transaction.
    static final Comparator<AckEpoch> ORDER =
        Comparator.comparingLong(AckEpoch::accepted)
            .thenComparing(answer -> Transaction.last(answer.history()));

    public AckEpoch {
      history = List.copyOf(history);
    }

    @Override
    public String toString() {
      return "AckEpoch %d accepted=%d %s".formatted(epoch, accepted, history);
    }
  }

  // ---- phase 2, synchronisation

  /// NEWLEADER. The history with which the epoch begins, and what was proposed since then.
  record NewLeader(long epoch, List<Transaction> history) implements FromLeader {
    public NewLeader {
      history = List.copyOf(history);
    }

    @Override
    public String toString() {
      return "NewLeader %d %s".formatted(epoch, history);
    }
  }

  // ---- phase 3, broadcast

  /// The leader proposes a transaction. Its epoch is that of the transaction.
  record Propose(Transaction transaction) implements FromLeader {
    @Override
    public String toString() {
      return "Propose " + transaction;
    }
  }

  /// The follower has accepted everything up to `last`. After [NewLeader] this is ACK-LD.
  record Ack(long epoch, Zxid last) implements FromFollower {
    @Override
    public String toString() {
      return "Ack epoch=%d last=%s".formatted(epoch, last);
    }
  }

  /// A quorum has accepted everything up to `last`. The first of an epoch is COMMIT-LD.
  record Commit(long epoch, Zxid last) implements FromLeader {
    @Override
    public String toString() {
      return "Commit epoch=%d last=%s".formatted(epoch, last);
    }
  }
}

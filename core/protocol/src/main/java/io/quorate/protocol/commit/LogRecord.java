package io.quorate.protocol.commit;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.NodeId;
import java.util.List;

/// What a process needs to know of a transaction after a crash.
public interface LogRecord {
  /// A participant has done its work, and can commit or abort it.
  ///
  /// @param coordinator that has asked for the vote
  /// @param participants all that take part
  /// @param undo reverts the work
  /// @param redo repeats it
  record Prepared(NodeId coordinator, List<NodeId> participants, Bytes undo, Bytes redo)
      implements LogRecord {
    public Prepared {
      participants = List.copyOf(participants);
    }

    @Override
    public String toString() {
      return "prepared undo=" + undo + " redo=" + redo;
    }
  }

  /// @param recipients in a coordinator's log, the participants, which need the outcome; in a
  ///   participant's, the coordinators that wait for its acknowledgement
  record Decided(CommitOutcome outcome, List<NodeId> recipients) implements LogRecord {
    public Decided {
      recipients = List.copyOf(recipients);
    }

    @Override
    public String toString() {
      return outcome.toString();
    }
  }

  /// The transaction is complete at this process.
  record Ended() implements LogRecord {
    @Override
    public String toString() {
      return "end";
    }
  }
}

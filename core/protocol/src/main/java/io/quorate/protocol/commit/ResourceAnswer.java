package io.quorate.protocol.commit;

import io.quorate.bytes.Bytes;

/// The answers of a resource. Only [Done], and [Inspected] with evidence, prove an outcome. After
/// all others it is unknown.
public sealed interface ResourceAnswer {
  /// Answers a check: the work could be prepared now.
  record CanPrepare() implements ResourceAnswer {
    @Override
    public String toString() {
      return "can prepare";
    }
  }

  /// @param undo reverts the work, or identifies it at the resource
  /// @param redo repeats the work, or identifies it at the resource
  record Prepared(Bytes undo, Bytes redo) implements ResourceAnswer {
    @Override
    public String toString() {
      return "prepared";
    }
  }

  /// The work has changed nothing, so the resource does not need the outcome. It is told all the
  /// same: some databases answer this and keep the work prepared.
  record ReadOnly() implements ResourceAnswer {
    @Override
    public String toString() {
      return "read only";
    }
  }

  /// The work was not done, and nothing of it is left. It must not be aborted again: some databases
  /// answer that with an error.
  record Refused() implements ResourceAnswer {
    @Override
    public String toString() {
      return "refused";
    }
  }

  /// The request was executed.
  record Done() implements ResourceAnswer {
    @Override
    public String toString() {
      return "done";
    }
  }

  /// An error. Its code proves nothing.
  record Failed(String code) implements ResourceAnswer {
    @Override
    public String toString() {
      return "error " + code;
    }
  }

  record Inspected(WorkState state) implements ResourceAnswer {
    @Override
    public String toString() {
      return state.toString();
    }
  }

  /// The state of work at a resource.
  enum WorkState {
    /// It can still be committed or aborted.
    PREPARED,
    /// There is evidence that it was committed.
    COMMITTED,
    /// There is evidence that it was aborted.
    ABORTED,
    /// There is neither the work nor evidence of its outcome.
    ABSENT;

    @Override
    public String toString() {
      return switch (this) {
        case PREPARED -> "still prepared";
        case COMMITTED -> "was committed";
        case ABORTED -> "was aborted";
        case ABSENT -> "nothing there";
      };
    }
  }
}

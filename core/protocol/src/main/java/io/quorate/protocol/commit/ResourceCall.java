package io.quorate.protocol.commit;

import io.quorate.bytes.Bytes;

/// The requests of a participant to its resource: a database, a queue or a keyspace. Each may be
/// repeated, since it may have been executed although its answer was lost.
public sealed interface ResourceCall {
  /// Asks whether the work could be prepared now. Changes nothing and promises nothing.
  record Check(Bytes work) implements ResourceCall {
    @Override
    public String toString() {
      return "check";
    }
  }

  /// Does the work so that it can be committed or aborted, even after a crash.
  record Prepare(Bytes work) implements ResourceCall {
    @Override
    public String toString() {
      return "prepare";
    }
  }

  record Commit(Bytes redo) implements ResourceCall {
    @Override
    public String toString() {
      return "commit";
    }
  }

  record Abort(Bytes undo) implements ResourceCall {
    @Override
    public String toString() {
      return "abort";
    }
  }

  /// Asks for the state of the work. The answer, [ResourceAnswer.Inspected], must come from the
  /// list of all prepared work and from evidence that ended work leaves behind, never from an error
  /// code.
  record Inspect() implements ResourceCall {
    @Override
    public String toString() {
      return "inspect";
    }
  }

  /// Ends the database session that holds the prepared work, if there is one. While it is open, the
  /// database may tell other sessions that there is no such work.
  record KillSession() implements ResourceCall {
    @Override
    public String toString() {
      return "kill session";
    }
  }
}

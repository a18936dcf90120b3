package io.quorate.simulator.workload;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import java.util.function.Consumer;

/// The next request of a client.
public sealed interface Request {
  /// A write. Each command must be unique.
  ///
  /// @param done receives the request with its answer, if there is one
  record Write(Command command, Consumer<RecordedRequest> done) implements Request {
    Write(Command command) {
      this(command, _ -> {});
    }
  }

  /// A command that is no operation on keys. It is sent once. Each command must be unique.
  ///
  /// @param done receives the result, if there is one
  record Change(Command command, Consumer<KvResult> done) implements Request {}

  /// A linearizable read.
  ///
  /// @param done receives the answer, if there is one
  record Read(KvOperation.Range range, Consumer<KvResponse.Range> done) implements Request {}

  /// A read that any replica answers from its own state, as soon as that has reached a revision.
  ///
  /// @param done receives the request with its answer, if there is one
  record LocalRead(KvOperation.Range range, long minRevision, Consumer<RecordedRequest> done)
      implements Request {}

  /// A read at an earlier revision, which the client chooses.
  record EarlierRead(Bytes key, Bytes rangeEnd) implements Request {}
}

package io.quorate.simulator.workload;

import io.quorate.bytes.Bytes;
import io.quorate.checker.HistoryRecorder;
import io.quorate.checker.Nil;
import io.quorate.checker.Operation;
import io.quorate.checker.specification.KeyValue;
import io.quorate.checker.specification.NilResult;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// Reads and writes of a few registers. They are checked by their values only, without revisions.
final class Registers implements Workload {
  private static final int COUNT = 5;

  @Override
  public Behaviour client() {
    return Registers::next;
  }

  private static Request next(String tag, RandomGenerator random) {
    Bytes key = Bytes.utf8("register/" + random.nextInt(COUNT));
    return random.nextInt(10) < 4
        ? new Request.Read(new KvOperation.Range(key), _ -> {})
        : new Request.Write(new Command.Put(key, Bytes.utf8(tag)));
  }

  @Override
  public void check(HistoryRecorder history, long firstRevision) {
    Linearizability.require(
        new KeyValue(Nil.NIL, NilResult.ABSENT),
        RecordedRequest.operations(history, Registers::operation));
  }

  private static Optional<Operation> operation(RecordedRequest asked) {
    return switch (asked.request()) {
      case Command.Put put -> {
        List<Bytes> pair = List.of(put.key(), put.value());
        yield asked.toOperation("put", pair, pair);
      }
      case KvOperation.Range get -> asked.toOperation("get", get.key(), found(asked));
      case Command.DeleteRange _, Command.Txn _, KvOperation.Empty _ ->
          throw new IllegalStateException("unexpected request: " + asked);
    };
  }

  private static Object found(RecordedRequest get) {
    return get.response()
        .map(response -> ((KvResponse.Range) response).kvs())
        .filter(kvs -> !kvs.isEmpty())
        .<Object>map(kvs -> kvs.getFirst().value())
        .orElse(Nil.NIL);
  }
}

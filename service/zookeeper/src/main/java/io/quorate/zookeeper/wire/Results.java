package io.quorate.zookeeper.wire;

import io.quorate.kv.tree.TreeAnswer;
import io.quorate.kv.tree.TreeError;
import io.quorate.kv.tree.TreeResult;
import java.util.List;

/// Writes the results of changes.
public final class Results {
  /// The type of a failed part of a `multi`, and of what ends the parts.
  private static final int NONE = -1;

  private Results() {}

  /// The answer to a request that was executed.
  public static Answer answer(int xid, Request.Write request, TreeAnswer executed) {
    List<TreeResult> results = executed.results();
    if (request.isMulti()) {
      return new Answer(xid, executed.zxid(), out -> multi(request.operations(), results, out));
    }
    Operation operation = request.operations().getFirst();
    return results.getFirst() instanceof TreeResult.Failed(var error)
        ? new Answer(xid, executed.zxid(), error)
        : new Answer(xid, executed.zxid(), out -> write(operation, results.getFirst(), out));
  }

  private static void multi(
      List<Operation> operations, List<TreeResult> results, RecordWriter out) {
    for (int i = 0; i < results.size(); i++) {
      if (results.get(i) instanceof TreeResult.Failed(var error)) {
        failedPart(error, out);
      } else {
        part(typeOf(operations.get(i)), out);
        write(operations.get(i), results.get(i), out);
      }
    }
    end(out);
  }

  private static Operation typeOf(Operation operation) {
    return switch (operation) {
      case CREATE_CONTAINER, CREATE_TTL -> Operation.CREATE_2;
      default -> operation;
    };
  }

  /// Begins a part of a `multi` that has succeeded. Its result follows.
  public static void part(Operation type, RecordWriter out) {
    out.int32(type.code()).bool(false).int32(0);
  }

  public static void failedPart(TreeError error, RecordWriter out) {
    out.int32(NONE).bool(false).int32(error.code()).int32(error.code());
  }

  public static void end(RecordWriter out) {
    out.int32(NONE).bool(true).int32(NONE);
  }

  private static void write(Operation operation, TreeResult result, RecordWriter out) {
    switch (result) {
      case TreeResult.Created(var path, var stat) -> {
        out.string(path);
        if (operation != Operation.CREATE) {
          out.stat(stat);
        }
      }
      case TreeResult.Changed(var stat) -> out.stat(stat);
      case TreeResult.Done() -> {}
      case TreeResult.Failed(var error) -> throw new IllegalArgumentException("failed: " + error);
    }
  }
}

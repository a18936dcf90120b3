package io.quorate.simulator.server;

import io.quorate.checker.Nil;
import io.quorate.checker.Operation;
import io.quorate.simulator.server.KeyspaceHistory.Cell;
import io.quorate.simulator.workload.ReadLevel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The reads and writes of all [LevelClient]s. Those with the same consistency level must satisfy
/// its model, together with the writes of all others. Each value is written once.
final class LevelHistory {
  private record Read(ReadLevel level, Operation operation) {}

  private record UnknownWrite(String key, String value, int called) {}

  private final List<Operation> writes = new ArrayList<>();
  private final List<UnknownWrite> unknown = new ArrayList<>();
  private final List<Read> reads = new ArrayList<>();
  private int places;
  private long processes;

  /// Returns the place of a call among all calls and answers.
  int called() {
    return places++;
  }

  /// Returns the number of another session.
  long newProcess() {
    return ++processes;
  }

  /// @param value empty if the key does not exist
  void addRead(long process, ReadLevel level, Cell cell, String value, int called) {
    Object found = value.isEmpty() ? Nil.NIL : value;
    reads.add(new Read(level, new Operation(process, "get", cell, found, called, places++)));
  }

  void addWrite(long process, Cell cell, String value, int called) {
    List<Object> pair = List.of(cell, value);
    writes.add(new Operation(process, "put", pair, pair, called, places++));
  }

  /// Adds a write that may have been executed, maybe after the next requests of its session.
  void addUnknownWrite(String key, String value, int called) {
    unknown.add(new UnknownWrite(key, value, called));
  }

  int size() {
    return writes.size() + reads.size();
  }

  /// Only reads tell in which keyspace an unknown write was executed, and whether it was.
  void check() {
    Map<Object, Cell> written = new HashMap<>();
    reads.forEach(read -> written.put(read.operation.result(), (Cell) read.operation.argument()));
    List<Operation> all = new ArrayList<>(writes);
    for (UnknownWrite write : unknown) {
      if (written.containsKey(write.value)) {
        List<Object> pair = List.of(written.get(write.value), write.value);
        all.add(new Operation(newProcess(), "put", pair, Nil.NIL, write.called, Operation.NEVER));
      }
    }
    for (ReadLevel level : ReadLevel.values()) {
      List<Operation> judged = new ArrayList<>(all);
      reads.stream()
          .filter(read -> read.level == level)
          .forEach(read -> judged.add(read.operation));
      judged.sort(Comparator.comparingInt(Operation::call));
      level.require(judged);
    }
  }
}

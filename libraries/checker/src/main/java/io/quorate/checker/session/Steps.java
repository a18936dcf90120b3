package io.quorate.checker.session;

import io.quorate.checker.CounterExample;
import io.quorate.checker.Operation;
import io.quorate.checker.graph.IntList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The reads and writes of registers by clients, with small numbers for steps, sessions and keys.
///
/// A session is the work of one process. A compare-and-swap is two steps: a read and a write. Steps
/// are numbered in the order of the calls, so the numbers ascend within each session.
final class Steps {
  /// Instead of a write: the read returned the initial value.
  static final int INITIAL = -1;

  /// No step.
  static final int NONE = -2;

  /// For each step its operation, its session, and the step of the session before it.
  final List<Operation> operation = new ArrayList<>();

  final IntList session = new IntList();
  final IntList before = new IntList();

  /// For each step its key.
  final IntList key = new IntList();

  /// For each read the write whose value it returned, or [#INITIAL]. [#NONE] for a write.
  final IntList source = new IntList();

  /// For each key the accesses of each session.
  final List<List<Accesses>> accesses = new ArrayList<>();

  /// For each step the accesses that contain it.
  final List<Accesses> accessesOf = new ArrayList<>();

  private final Map<Long, Integer> sessions = new HashMap<>();
  private final Map<Object, Integer> keys = new HashMap<>();
  private final Map<Long, Accesses> accessesByKeyAndSession = new HashMap<>();

  /// The last step of each session.
  private final IntList last = new IntList();

  int size() {
    return source.size();
  }

  int sessions() {
    return last.size();
  }

  int keys() {
    return accesses.size();
  }

  boolean isRead(int step) {
    return source.get(step) != NONE;
  }

  /// Adds a write, or a read whose source is set later.
  ///
  /// @return its number
  int add(Operation by, Object keyName, boolean isRead) {
    int step = size();
    int ofSession = sessions.computeIfAbsent(by.process(), absent -> sessions.size());
    int ofKey = keys.computeIfAbsent(keyName, absent -> keys.size());
    if (ofSession == last.size()) {
      last.add(NONE);
    }
    if (ofKey == accesses.size()) {
      accesses.add(new ArrayList<>());
    }
    operation.add(by);
    session.add(ofSession);
    key.add(ofKey);
    before.add(last.get(ofSession));
    last.set(ofSession, step);
    source.add(isRead ? INITIAL : NONE);
    Accesses own =
        accessesByKeyAndSession.computeIfAbsent(
            ((long) ofKey << Integer.SIZE) | ofSession,
            absent -> {
              Accesses fresh = new Accesses(ofSession);
              accesses.get(ofKey).add(fresh);
              return fresh;
            });
    own.add(step, isRead);
    accessesOf.add(own);
    return step;
  }

  /// A read that returned what its session wrote only later.
  Optional<CounterExample> readBeforeOwnWrite() {
    for (int step = 0; step < size(); step++) {
      int write = source.get(step);
      if (write > step && session.get(write) == session.get(step)) {
        return Optional.of(
            new CounterExample(
                List.of(operation.get(step), operation.get(write)),
                "Process %d called \"%s\" before \"%s\"."
                    .formatted(
                        operation.get(step).process(), operation.get(step), operation.get(write))));
      }
    }
    return Optional.empty();
  }
}

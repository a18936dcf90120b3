package io.quorate.checker.transaction;

import io.quorate.checker.graph.IntList;
import io.quorate.checker.transaction.ObservedKey.Form;
import io.quorate.checker.transaction.Step.Kind;
import java.util.Arrays;
import java.util.stream.IntStream;

/// Which versions each transaction read, without the reads that its own earlier writes answered.
///
/// A *version* of a key is what it holds after a transaction that wrote it. Its number is the step
/// that was the last write of this transaction to the key.
final class Reads {
  /// The version that each key has at first.
  static final int INITIAL = -1;

  /// One of several versions with the same value.
  static final int SEVERAL = -2;

  private static final int NONE = Writes.NONE;

  private final Writes writes;
  private final TransactionHistory history;
  private final Lists lists;
  private final Faults faults;
  private final Isolation level;

  /// For each transaction its first read. The others follow, up to the first read of the next one.
  private final int[] first;

  private final IntList steps = new IntList();
  private final IntList versions = new IntList();

  /// The last write of the current transaction to each key.
  private final int[] own;

  Reads(Writes writes, Lists lists, Faults faults, Isolation level) {
    this.level = level;
    this.writes = writes;
    this.history = writes.history;
    this.lists = lists;
    this.faults = faults;
    first = new int[history.outcome.length + 1];
    own = new int[history.keys.size()];
    Arrays.fill(own, NONE);
    for (int t = 0; t < history.outcome.length; t++) {
      first[t] = steps.size();
      if (writes.counted.get(t)) {
        findReads(t);
      }
    }
    first[history.outcome.length] = steps.size();
  }

  /// The first read of a transaction.
  int first(int transaction) {
    return first[transaction];
  }

  /// The number of all reads.
  int size() {
    return steps.size();
  }

  int step(int read) {
    return steps.get(read);
  }

  int key(int read) {
    return history.stepKey[steps.get(read)];
  }

  /// The version that was read, [#INITIAL] or [#SEVERAL].
  int version(int read) {
    return versions.get(read);
  }

  /// Sets the version that a read has returned, if that was [#SEVERAL].
  void choose(int read, int version) {
    versions.set(read, version);
  }

  /// Whether it is not known which version a read has returned.
  boolean isAmbiguous() {
    return IntStream.range(0, size()).anyMatch(read -> version(read) == SEVERAL);
  }

  private void findReads(int transaction) {
    for (int i = history.firstStep[transaction]; i < history.endOfSteps[transaction]; i++) {
      int key = history.stepKey[i];
      if (history.stepKind[i] != Kind.READ) {
        own[key] = i;
      } else if (history.stepValue[i] == TransactionHistory.INCOMPATIBLE) {
        reportIncompatible(i);
      } else if (history.stepValue[i] != TransactionHistory.UNKNOWN) {
        boolean written = own[key] != NONE && writes.transactionOf[own[key]] == transaction;
        int last = written ? own[key] : NONE;
        if (history.keys.get(key).form == Form.LIST) {
          readList(i, key, last);
        } else {
          readRegister(i, last);
        }
      }
    }
  }

  private void add(int step, int version) {
    steps.add(step);
    versions.add(version);
  }

  private void reportIncompatible(int step) {
    ObservedKey key = history.keys.get(history.stepKey[step]);
    faults.list(
        "%s read %s from %s and %s read %s. Neither list begins with the other one.",
        writes.by(step),
        history.step(step).value(),
        key.label(),
        writes.by(key.longestReader),
        key.longest);
  }

  private void readRegister(int step, int own) {
    int value = history.valueRead(step);
    if (own != NONE) {
      if (value != history.stepValue[own] && !isMissing(value)) {
        reportOwn(step, own);
      }
      return;
    }
    int writer = writes.writer(value);
    if (isMissing(value)) {
      return;
    }
    if (history.stepValue[step] == TransactionHistory.INITIAL) {
      add(step, writer == NONE ? INITIAL : SEVERAL);
    } else if (writer == NONE) {
      faults.unwritten(step, history.values.value(value));
    } else if (writes.sameValue(writer) != NONE) {
      add(step, SEVERAL);
    } else if (mayRead(step, writer)) {
      add(step, writer);
    }
  }

  /// Whether the value was written by a transaction that a part of a history does not contain.
  private boolean isMissing(int value) {
    return history.isPart() && value != ValueNumbers.NONE && writes.writer(value) == NONE;
  }

  /// The last elements of the list are the own appends. The others are what the transaction read.
  private void readList(int step, int key, int own) {
    int[] appends = lists.appends(key);
    int length = lengthWithoutMissing(appends, history.stepValue[step]);
    boolean complete = length == history.stepValue[step];
    for (int append = own; append != NONE; append = writes.ownBefore(append)) {
      if (length == 0 || appends[length - 1] != append) {
        reportOwn(step, own);
        return;
      }
      length--;
    }
    complete &= length == lengthWithoutMissing(appends, length);
    length = lengthWithoutMissing(appends, length);
    if (!complete && !level.implies(Isolation.SNAPSHOT_ISOLATION)) {
      return; // weak levels depend on the source, which a part of a history may not contain
    }
    if (length == 0) {
      add(step, INITIAL);
    } else if (mayRead(step, appends[length - 1])) {
      add(step, appends[length - 1]);
    }
  }

  /// The length of a list without the elements at its end that no transaction appended that counts.
  private static int lengthWithoutMissing(int[] appends, int length) {
    int rest = length;
    while (rest > 0 && appends[rest - 1] == NONE) {
      rest--;
    }
    return rest;
  }

  /// Whether others may read a write: it lasts, and is not in the reader's own future.
  private boolean mayRead(int step, int writer) {
    if (writes.transactionOf[writer] == writes.transactionOf[step]) {
      faults.read(
          "%s read %s from %s before it wrote that.",
          writes.by(step), history.step(writer).value(), history.label(writer), writes.by(writer));
      return false;
    }
    int next = writes.ownAfter(writer);
    if (next != NONE) {
      faults.read(
          "%s read %s from %s, but %s also wrote %s to it before it committed.",
          writes.by(step),
          history.step(writer).value(),
          history.label(writer),
          writes.by(writer),
          history.step(next).value(),
          writes.by(next));
      return false;
    }
    return true;
  }

  private void reportOwn(int step, int own) {
    Step read = history.step(step);
    faults.read(
        "%s read %s from %s after its own \"%s\".",
        writes.by(step), read.value(), history.label(step), history.step(own), writes.by(own));
  }
}

package io.quorate.checker.order;

import io.quorate.checker.Operation;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// The operations of one kind that are not in an order yet. Each has a number: its place in the
/// order of the calls.
final class Waiting {
  static final int NONE = -1;

  private final List<Operation> operations;
  private final BitSet byCall = new BitSet();
  private final BitSet ranks = new BitSet();

  /// For each operation its place in the order of the answers, and the reverse.
  private final int[] rank;

  private final int[] ofRank;

  /// No lower operation waits.
  private int firstCall;

  private int firstAnswer;

  /// @param operations in the order of their calls. None of them waits yet
  Waiting(List<Operation> operations) {
    this.operations = operations;
    long[] answers = new long[operations.size()];
    for (int i = 0; i < answers.length; i++) {
      answers[i] = ((long) operations.get(i).answer() << Integer.SIZE) | i;
    }
    Arrays.sort(answers);
    ofRank = LongStream.of(answers).mapToInt(each -> (int) each).toArray();
    rank = new int[ofRank.length];
    for (int i = 0; i < ofRank.length; i++) {
      rank[ofRank[i]] = i;
    }
    firstCall = ofRank.length;
    firstAnswer = ofRank.length;
  }

  Operation get(int number) {
    return operations.get(number);
  }

  boolean contains(int number) {
    return byCall.get(number);
  }

  void add(int number) {
    byCall.set(number);
    ranks.set(rank[number]);
    firstCall = Math.min(firstCall, number);
    firstAnswer = Math.min(firstAnswer, rank[number]);
  }

  void remove(int number) {
    byCall.clear(number);
    ranks.clear(rank[number]);
  }

  /// All operations in the order of their answers, whether they wait or not.
  int[] byAnswer() {
    return ofRank;
  }

  /// The place of the first answer of a waiting operation, [Operation#NEVER] if there is none.
  int barrier() {
    int found = ranks.nextSetBit(firstAnswer);
    firstAnswer = found == NONE ? ofRank.length : found;
    return found == NONE ? Operation.NEVER : operations.get(ofRank[found]).answer();
  }

  /// The waiting operation that was called first, or [#NONE].
  int first() {
    int found = byCall.nextSetBit(firstCall);
    firstCall = found == NONE ? ofRank.length : found;
    return found;
  }

  /// The waiting operation that was called next, or [#NONE].
  int after(int number) {
    return byCall.nextSetBit(number + 1);
  }

  /// Adds numbers that are equal for equal sets of waiting operations. All others were called
  /// before the barrier.
  void addPosition(IntStream.Builder numbers) {
    int barrier = barrier();
    int first = first();
    numbers.add(first);
    if (first != NONE) {
      for (int i = byCall.nextClearBit(first);
          i < ofRank.length && operations.get(i).call() < barrier;
          i = byCall.nextClearBit(i + 1)) {
        numbers.add(i);
      }
    }
    numbers.add(NONE);
  }
}

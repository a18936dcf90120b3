package io.quorate.kv.mvcc;

import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// The tails of a node's keys or bounds, by their positions. Immutable. Nodes without long keys
/// share [#NONE].
final class KeyTails {
  static final KeyTails NONE = new KeyTails(new @Nullable KeyTail[Node.CAPACITY]);

  // Null for a short key.
  private final @Nullable KeyTail[] tails;

  private final int count;
  private final long length;

  private KeyTails(@Nullable KeyTail[] tails) {
    this.tails = tails;
    int found = 0;
    long sum = 0;
    for (KeyTail tail : tails) {
      if (tail != null) {
        found++;
        sum += tail.length();
      }
    }
    this.count = found;
    this.length = sum;
  }

  private static KeyTails of(@Nullable KeyTail[] tails) {
    KeyTails some = new KeyTails(tails);
    return some.isEmpty() ? NONE : some;
  }

  boolean isEmpty() {
    return count == 0;
  }

  @Nullable KeyTail get(int at) {
    return tails[at];
  }

  /// The length of all tails.
  long length() {
    return length;
  }

  /// The memory that stays when the tails are in files.
  long memory() {
    return isEmpty() ? 0 : (long) count * KeyTail.MEMORY + Node.CAPACITY * Integer.BYTES;
  }

  /// See [KeyTail#unwrittenMemory].
  long unwrittenMemory() {
    long sum = 0;
    for (int i = 0; !isEmpty() && i < tails.length; i++) {
      sum += tails[i] == null ? 0 : tails[i].unwrittenMemory();
    }
    return sum;
  }

  /// Continues a search that has found a key with the same head.
  ///
  /// @param order compares a tail with that of the wanted key
  /// @return the position of the key, or `-(position where it would be inserted) - 1`
  int find(int found, IntPredicate hasSameHead, ToIntFunction<KeyTail> order) {
    int low = found;
    while (low > 0 && tails[low - 1] != null && hasSameHead.test(low - 1)) {
      low--;
    }
    int high = found;
    while (high + 1 < tails.length && tails[high + 1] != null && hasSameHead.test(high + 1)) {
      high++;
    }
    while (low <= high) {
      int middle = (low + high) >>> 1;
      KeyTail tail = tails[middle];
      assert tail != null;
      int comparison = order.applyAsInt(tail);
      if (comparison < 0) {
        low = middle + 1;
      } else if (comparison > 0) {
        high = middle - 1;
      } else {
        return middle;
      }
    }
    return -low - 1;
  }

  KeyTails insert(int at, @Nullable KeyTail tail) {
    if (isEmpty() && tail == null) {
      return this;
    }
    @Nullable KeyTail[] more = tails.clone();
    System.arraycopy(tails, at, more, at + 1, tails.length - at - 1);
    more[at] = tail;
    return of(more);
  }

  KeyTails remove(int at) {
    return before(at).append(at, from(at + 1));
  }

  KeyTails before(int end) {
    return isEmpty() ? this : of(Arrays.copyOf(Arrays.copyOf(tails, end), tails.length));
  }

  KeyTails from(int first) {
    return isEmpty() ? this : of(Arrays.copyOfRange(tails, first, first + tails.length));
  }

  /// @param size the number of keys here, also the short ones
  KeyTails append(int size, KeyTails other) {
    if (other.isEmpty()) {
      return this;
    }
    @Nullable KeyTail[] all = tails.clone();
    System.arraycopy(other.tails, 0, all, size, tails.length - size);
    return of(all);
  }
}

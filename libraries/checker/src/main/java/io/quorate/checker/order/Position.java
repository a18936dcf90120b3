package io.quorate.checker.order;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The position of a search: numbers with equality.
final class Position {
  private final int[] numbers;

  /// @param numbers must not change afterwards
  Position(int[] numbers) {
    this.numbers = numbers;
  }

  int size() {
    return numbers.length;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Position more && Arrays.equals(numbers, more.numbers);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(numbers);
  }
}

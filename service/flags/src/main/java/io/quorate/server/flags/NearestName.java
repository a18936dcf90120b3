package io.quorate.server.flags;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/// Suggests a known name for an unknown one.
public final class NearestName {
  private static final int MISTAKES_MAX = 3;
  private static final int BEGINNING_MIN = 3;

  private NearestName() {}

  /// The known name with the fewest mistakes, if they are at most three and at most half of the
  /// name. One that only lacks its end has a single mistake.
  public static Optional<String> of(String name, Collection<String> names) {
    return names.stream()
        .min(Comparator.comparingInt(known -> mistakes(name, known)))
        .filter(known -> mistakes(name, known) <= Math.min(MISTAKES_MAX, known.length() / 2));
  }

  private static int mistakes(String name, String known) {
    return name.length() >= BEGINNING_MIN && known.startsWith(name) ? 1 : distance(name, known);
  }

  /// The number of letters to insert, delete or replace, and of neighbours to swap.
  private static int distance(String source, String target) {
    int[][] distances = new int[source.length() + 1][target.length() + 1];
    for (int i = 0; i <= source.length(); i++) {
      for (int j = 0; j <= target.length(); j++) {
        distances[i][j] = i == 0 || j == 0 ? i + j : distance(source, target, distances, i, j);
      }
    }
    return distances[source.length()][target.length()];
  }

  /// @param distances those between shorter beginnings of the words
  private static int distance(String source, String target, int[][] distances, int i, int j) {
    int replaced = source.charAt(i - 1) == target.charAt(j - 1) ? 0 : 1;
    int least =
        Math.min(
            distances[i - 1][j - 1] + replaced,
            Math.min(distances[i - 1][j], distances[i][j - 1]) + 1);
    boolean isSwapped =
        i > 1
            && j > 1
            && source.charAt(i - 1) == target.charAt(j - 2)
            && source.charAt(i - 2) == target.charAt(j - 1);
    return isSwapped ? Math.min(least, distances[i - 2][j - 2] + 1) : least;
  }
}

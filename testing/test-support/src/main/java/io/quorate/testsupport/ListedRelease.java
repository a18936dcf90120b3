package io.quorate.testsupport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;

/// A line of `surface/releases.txt`.
///
/// @param number such as `0.4`
/// @param commit the full id of the commit that was released
public record ListedRelease(String number, String commit) {
  private static final String FILE = "surface/releases.txt";

  /// All releases, oldest first.
  public static List<ListedRelease> all() {
    try {
      return Files.readAllLines(Checkout.ROOT.resolve(FILE)).stream()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .map(ListedRelease::parse)
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The release before the present work.
  public static ListedRelease previous() {
    List<ListedRelease> all = all();
    return all.get(all.size() - 1);
  }

  /// @throws IllegalArgumentException if no release has this number
  public static ListedRelease of(String number) {
    return all().stream()
        .filter(release -> release.number.equals(number))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException(FILE + " has no release " + number));
  }

  private static ListedRelease parse(String line) {
    if (!line.matches("\\d+(\\.\\d+)+ [0-9a-f]{40}")) {
      throw new IllegalStateException(FILE + ": expected a number and a full commit id: " + line);
    }
    int space = line.indexOf(' ');
    return new ListedRelease(line.substring(0, space), line.substring(space + 1));
  }
}

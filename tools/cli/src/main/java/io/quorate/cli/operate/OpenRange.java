package io.quorate.cli.operate;

import io.quorate.bytes.Bytes;
import io.quorate.client.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options for a range of keys that needs no END. They exclude each other.
public final class OpenRange {
  @Option(names = "--prefix", description = "All keys that begin with KEY; '' for all keys.")
  private boolean prefix;

  @Option(names = "--from-key", description = "KEY and all greater keys.")
  @SuppressWarnings("UnusedVariable") // the alternative to the other option
  private boolean fromKey;

  /// The range that a command line describes.
  ///
  /// @param open null without these options
  /// @param bounds KEY, or KEY and END
  /// @throws IllegalArgumentException if the arguments contradict each other
  public static KeyRange range(@Nullable OpenRange open, List<Bytes> bounds) {
    Bytes first = bounds.getFirst();
    if (open == null) {
      return bounds.size() == 1 ? KeyRange.key(first) : KeyRange.between(first, bounds.getLast());
    } else if (bounds.size() > 1) {
      throw new IllegalArgumentException("END is not valid with --prefix or --from-key");
    }
    return open.prefix ? KeyRange.prefix(first) : KeyRange.from(first);
  }

  /// As [#range], for keys that are text.
  static KeyRange parse(@Nullable OpenRange open, List<String> bounds) {
    return range(open, bounds.stream().map(Bytes::utf8).toList());
  }
}

package io.quorate.cli.keys;

import io.quorate.bytes.Bytes;
import io.quorate.cli.operate.OpenRange;
import io.quorate.client.KeyRange;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Parameters;

/// One key or a range, as with etcdctl.
final class RangeArguments {
  @Parameters(index = "0", paramLabel = "KEY", description = "The key, or the first of a range.")
  private String key = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "END",
      description = "The first key after the range.")
  private @Nullable String end;

  @ArgGroup private @Nullable OpenRange open;

  String key() {
    return key;
  }

  /// @param bytes the key that an argument stands for
  /// @throws IllegalArgumentException if the arguments contradict each other
  KeyRange range(Function<String, Bytes> bytes) {
    return OpenRange.range(open, Stream.of(key, end).filter(Objects::nonNull).map(bytes).toList());
  }
}

package io.quorate.runtime.session;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.bytes.Bytes;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apiguardian.api.API;

/// Encodes the results of commands, such as `ResultCodec.of(Bytes::utf8, Bytes::toUtf8)` for text.
/// The group keeps them in memory and in snapshots: if a client repeats a command because the
/// answer was lost, it gets the first result. Every replica must encode the same result as the same
/// bytes.
@API(status = STABLE)
public interface ResultCodec<R> {
  static <R> ResultCodec<R> of(Function<R, Bytes> encoder, Function<Bytes, R> decoder) {
    return of(encoder, decoder, _ -> true);
  }

  /// @param isFinal see [#isFinal]
  static <R> ResultCodec<R> of(
      Function<R, Bytes> encoder, Function<Bytes, R> decoder, Predicate<R> isFinal) {
    return new ResultCodec<>() {
      @Override
      public boolean isFinal(R result) {
        return isFinal.test(result);
      }

      @Override
      public Bytes encode(R result) {
        return encoder.apply(result);
      }

      @Override
      public R decode(Bytes encoded) {
        return decoder.apply(encoded);
      }
    };
  }

  /// Whether a result is kept. A result that says that the command had no effect and may be retried
  /// is not kept; the next command with the same number is executed.
  default boolean isFinal(R result) {
    return true;
  }

  /// A lower bound for the length of the encoded result, computed without encoding it. A result
  /// that exceeds the limit for all results together is never encoded.
  default long minLength(R result) {
    return lengthMin(result);
  }

  /// The former name of [#minLength].
  ///
  /// @deprecated override [#minLength] instead
  @Deprecated
  default long lengthMin(R result) {
    return 0;
  }

  Bytes encode(R result);

  /// Decodes what [#encode] returned.
  ///
  /// @throws IllegalArgumentException if the bytes are malformed
  R decode(Bytes encoded);
}

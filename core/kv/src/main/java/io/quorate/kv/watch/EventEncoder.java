package io.quorate.kv.watch;

import io.quorate.kv.KeyValue;
import org.jspecify.annotations.Nullable;

/// Encodes an event. This happens once for all watchers that receive it.
///
/// @param <E> an encoded event
@FunctionalInterface
public interface EventEncoder<E> {
  /// @param replaced the value that the change has replaced; null if there is none, or if the
  ///   watchers do not want it
  E encode(KeyValue change, @Nullable KeyValue replaced);
}

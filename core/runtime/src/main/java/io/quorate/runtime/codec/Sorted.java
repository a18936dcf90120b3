package io.quorate.runtime.codec;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/// Encodes maps and sets whose keys are numbers: a count, then each key with its value. The keys
/// must ascend, so that each collection has exactly one encoding.
final class Sorted {
  private Sorted() {}

  static <K, V> void encode(
      Encoder out, SortedMap<K, V> map, ToLongFunction<K> key, Consumer<V> value) {
    out.u32(map.size());
    map.forEach((each, content) -> {
      out.u64(key.applyAsLong(each));
      value.accept(content);
    });
  }

  static void encode(Encoder out, SortedSet<Long> numbers) {
    out.u32(numbers.size());
    numbers.forEach(out::u64);
  }

  static <K extends Comparable<K>, V> SortedMap<K, V> decode(
      Decoder<MalformedException> in, LongFunction<K> key, Supplier<V> value) {
    SortedMap<K, V> map = new TreeMap<>();
    for (int left = in.count(Long.BYTES); left > 0; left--) {
      K next = key.apply(in.u64());
      if (!map.isEmpty() && map.lastKey().compareTo(next) >= 0) {
        throw in.malformed("numbers out of order");
      }
      map.put(next, value.get());
    }
    return map;
  }

  static SortedSet<Long> decode(Decoder<MalformedException> in) {
    return new TreeSet<>(decode(in, Long::valueOf, () -> true).keySet());
  }
}

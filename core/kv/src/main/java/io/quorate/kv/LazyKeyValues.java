package io.quorate.kv;

import java.util.List;

/// The key-values of a response that are read from the store on each access, and never copied as a
/// whole.
public interface LazyKeyValues {
  /// The length of all keys and values together.
  long bytes();

  /// The length of all keys and values of a list, which may be lazy.
  static long bytesOf(List<KeyValue> kvs) {
    if (kvs instanceof LazyKeyValues lazy) {
      return lazy.bytes();
    }
    long sum = 0;
    for (int i = 0; i < kvs.size(); i++) {
      sum += kvs.get(i).key().length() + kvs.get(i).value().length();
    }
    return sum;
  }
}

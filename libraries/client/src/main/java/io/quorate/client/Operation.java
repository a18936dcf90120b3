package io.quorate.client;

import static org.apiguardian.api.API.Status.DEPRECATED;

import org.apiguardian.api.API;

/// The kind of requests of a load.
@API(status = DEPRECATED)
public sealed interface Operation {
  /// The size of the values, in bytes.
  int valueSize();

  /// Puts one key.
  ///
  /// @param valueSize in bytes, 0 or more
  record Put(int valueSize) implements Operation {
    public Put {
      requireSize(valueSize);
    }
  }

  /// Reads one key, or several adjacent keys.
  ///
  /// @param valueSize of the values that filling writes, in bytes, 0 or more
  /// @param keys how many keys a request reads, 1 or more
  record Range(ReadLevel level, int valueSize, int keys) implements Operation {
    public Range {
      requireSize(valueSize);
      if (keys < 1) {
        throw new IllegalArgumentException("a range of " + keys + " keys: it needs one at least");
      }
      if (level.isOfSession()) {
        throw new IllegalArgumentException(
            "a load has no sessions, which %s needs".formatted(level));
      }
    }

    /// Reads one key.
    public Range(ReadLevel level, int valueSize) {
      this(level, valueSize, 1);
    }
  }

  /// One txn with a comparison that always holds and puts of neighbouring keys.
  ///
  /// @param puts how many, 1 to 128 (etcd's own bound on a txn)
  /// @param valueSize in bytes, 0 or more
  record Txn(int puts, int valueSize) implements Operation {
    public Txn {
      requireSize(valueSize);
      if (puts < 1 || puts > 128) {
        throw new IllegalArgumentException(
            "a txn of " + puts + " puts: it takes between 1 and 128");
      }
    }
  }

  private static void requireSize(int valueSize) {
    if (valueSize < 0) {
      throw new IllegalArgumentException("value size " + valueSize + " is negative");
    }
  }
}

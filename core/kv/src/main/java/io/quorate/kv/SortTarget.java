package io.quorate.kv;

/// The property by which a range is sorted.
public enum SortTarget {
  KEY,
  VERSION,
  CREATE,
  MOD,
  VALUE,

  /// A number that the API does not define; `RequestCheck` refuses it.
  UNRECOGNIZED;

  /// The property of a key-value if it is a number, otherwise 0.
  public long number(KeyValue kv) {
    return switch (this) {
      case VERSION -> kv.version();
      case CREATE -> kv.createRevision();
      case MOD -> kv.modRevision();
      case KEY, VALUE, UNRECOGNIZED -> 0;
    };
  }
}

package io.quorate.kv;

import io.quorate.bytes.Bytes;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.KeyMap;
import io.quorate.kv.mvcc.Version;
import org.jspecify.annotations.Nullable;
import java.util.List;
import java.util.ArrayList;
import java.util.AbstractList;
import java.util.AbstractSequentialList;
import java.util.Iterator;
import java.util.ListIterator;
import java.util.Comparator;
import java.util.Collections;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;

/// The property by which a range is sorted.
public enum SortTarget {
  KEY,
  VERSION,
  CREATE,
  MOD,
  VALUE,

  /// A number that the API does not define; [RequestCheck] refuses it.
  UNRECOGNIZED;

  /// The property of a key-value if it is a number, otherwise 0.
  long number(KeyValue kv) {
    return switch (this) {
      case VERSION -> kv.version();
      case CREATE -> kv.createRevision();
      case MOD -> kv.modRevision();
      case KEY, VALUE, UNRECOGNIZED -> 0;
    };
  }
}

package io.quorate.kv.range;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KeyValue;
import io.quorate.kv.RangeSize;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.KeyMap;
import io.quorate.kv.mvcc.KeyTree;
import io.quorate.kv.mvcc.Version;
import io.quorate.kv.tree.TreeSource;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The part of a `KvStore` or `KvView` from which nodes are read.
public class PresentKeys implements TreeSource {
  private final KeyMap keys;
  private final Supplier<ChangeLog.View> log;

  public PresentKeys(KeyMap keys, Supplier<ChangeLog.View> log) {
    this.keys = keys;
    this.log = log;
  }

  @Override
  public @Nullable KeyValue find(Bytes key) {
    Version living = keys.living(key);
    return living == null ? null : KeysOnly.of(living);
  }

  @Override
  public void visit(Bytes from, Bytes end, Predicate<KeyValue> visitor) {
    keys.visitLiving(from, end, version -> visitor.test(KeysOnly.of(version)));
  }

  @Override
  public RangeSize size(Bytes from, Bytes end) {
    return keys.size(from, end);
  }

  @Override
  public boolean isInMemory(Bytes key) {
    if (keys instanceof KeyTree tree) {
      return tree.isInMemory(key, this::needsNoFile);
    }
    Version newest = keys.get(key);
    return newest == null || needsNoFile(newest);
  }

  private boolean needsNoFile(Version newest) {
    return newest.isDeletion() || log.get().isInMemory(newest.revision(), newest.sub());
  }

  @Override
  public Bytes value(Bytes key) {
    return log.get().read(Objects.requireNonNull(keys.living(key))).value();
  }
}

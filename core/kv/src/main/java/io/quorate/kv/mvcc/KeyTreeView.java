package io.quorate.kv.mvcc;

import io.quorate.kv.ReadCancelledException;
import java.util.function.BooleanSupplier;

/// An immutable view of a [KeyTree]. Any thread may read it.
public final class KeyTreeView extends KeyMap {
  private final NodeRef root;
  private final long number;
  private final long memory;
  private final BooleanSupplier isCancelled;

  KeyTreeView(NodeRef root, long number, long memory) {
    this(root, number, memory, () -> false);
  }

  private KeyTreeView(NodeRef root, long number, long memory, BooleanSupplier isCancelled) {
    this.memory = memory;
    this.root = root;
    this.number = number;
    this.isCancelled = isCancelled;
  }

  /// Returns the same view, but visits throw a [ReadCancelledException] as soon as the condition
  /// holds.
  public KeyTreeView cancelledWhen(BooleanSupplier isCancelled) {
    return new KeyTreeView(root, number, memory, isCancelled);
  }

  /// The number of the view. Those of later views are greater.
  public long number() {
    return number;
  }

  /// See [KeyTree#memory].
  public long memory() {
    return memory;
  }

  @Override
  NodeRef rootRef() {
    return root;
  }

  @Override
  public void checkNotCancelled() {
    if (isCancelled.getAsBoolean()) {
      throw new ReadCancelledException();
    }
  }

  @Override
  public KeyTreeView view() {
    return this;
  }
}

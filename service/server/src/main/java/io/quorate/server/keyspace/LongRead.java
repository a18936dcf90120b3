package io.quorate.server.keyspace;

import io.quorate.kv.KvResponse;
import io.quorate.kv.KvView;
import io.quorate.server.rpc.ReadEndedException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A read that takes long, or waits for long, and needs the same view of the keys all the time.
/// What changes meanwhile stays in memory. If that becomes too much, [LongReads] ends the read.
///
/// Thread-safe.
public final class LongRead {
  private final long number;
  private final BooleanSupplier isAbandoned;

  /// Null when the read is over, so that a task that waits does not keep the keys.
  private volatile @Nullable KvView view;

  private volatile KvResponse.@Nullable Range result;

  LongRead(KvView view, BooleanSupplier isAbandoned) {
    this.number = view.number();
    this.isAbandoned = isAbandoned;
    this.view = view.cancelledWhen(this::isCancelled);
  }

  /// The number of its view.
  long number() {
    return number;
  }

  /// Reads of this view end with a [ReadEndedException] when the read is ended.
  public KvView view() {
    KvView held = view;
    if (held == null) {
      throw new ReadEndedException();
    }
    return held;
  }

  /// @throws ReadEndedException if it was ended
  public void requireView() {
    var _ = view();
  }

  private boolean isCancelled() {
    requireView();
    return isAbandoned.getAsBoolean();
  }

  /// Keeps a result that refers to the view, for as long as the read lasts.
  public void keep(KvResponse.Range range) {
    result = range;
    if (view == null) {
      result = null;
    }
  }

  /// @throws ReadEndedException if the read was ended
  public KvResponse.Range kept() {
    KvResponse.Range held = result;
    if (held == null) {
      throw new ReadEndedException();
    }
    return held;
  }

  /// To be called when the view is not needed any more.
  public void end() {
    view = null;
    result = null;
  }

  boolean isOver() {
    return view == null || isAbandoned.getAsBoolean();
  }
}

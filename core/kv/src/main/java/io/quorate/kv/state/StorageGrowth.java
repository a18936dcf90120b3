package io.quorate.kv.state;

import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvOperation;
import io.quorate.kv.TransactionPart;
import java.util.List;
import java.util.function.ToIntFunction;

/// An upper bound for the bytes by which a request can grow a store, as quotas count them
/// ([KeyValue#footprint]).
///
/// A deletion counts as zero because it frees space, although its record uses some memory until the
/// next compaction.
public final class StorageGrowth {
  private StorageGrowth() {}

  /// The maximum for any branch, without the values that puts keep ([#keepsValues]).
  public static long of(KvOperation request) {
    return of(request, StorageGrowth::length);
  }

  /// Whether a request contains puts that keep the value of their key. Each of them stores the
  /// value once more, and only the store knows its length.
  public static boolean keepsValues(KvOperation request) {
    return switch (request) {
      case Command.Put put -> put.ignoreValue();
      case Command.Txn txn -> txn.hasOperation(StorageGrowth::keepsValues);
      case Command.DeleteRange _, KvOperation.Range _, KvOperation.Empty _ -> false;
    };
  }

  /// The maximum for any branch, given the content of this view.
  public static long of(KvOperation request, KvView view) {
    return of(request, put -> put.ignoreValue() ? view.length(put.key()) : length(put));
  }

  private static long of(KvOperation request, ToIntFunction<Command.Put> length) {
    return switch (request) {
      case Command.Put put -> KeyValue.footprint(length.applyAsInt(put));
      case Command.Txn txn -> Math.max(sum(txn.success(), length), sum(txn.failure(), length));
      case Command.DeleteRange _, KvOperation.Range _, KvOperation.Empty _ -> 0;
    };
  }

  /// The growth caused by a transaction's part in one keyspace.
  public static long of(TransactionPart part) {
    return sum(part.writes(), StorageGrowth::length);
  }

  private static int length(Command.Put put) {
    return put.key().length() + put.value().length();
  }

  private static long sum(List<? extends KvOperation> requests, ToIntFunction<Command.Put> length) {
    long sum = 0;
    for (KvOperation request : requests) {
      sum += of(request, length);
    }
    return sum;
  }
}

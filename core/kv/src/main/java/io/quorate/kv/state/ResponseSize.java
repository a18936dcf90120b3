package io.quorate.kv.state;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.Compare;
import io.quorate.kv.KeyRange;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.LazyKeyValues;
import io.quorate.kv.SortTarget;
import io.quorate.kv.mvcc.KeyMap;
import io.quorate.kv.plan.TxnPlan;
import io.quorate.kv.range.RangeCursor;
import io.quorate.kv.range.SortedScan;
import io.quorate.kv.range.StoredKeyValues;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;
import java.util.function.ToIntFunction;

/// Determines whether a response exceeds a size limit, and stops counting as soon as it does.
///
/// A txn can read the same keys once per operation, so the response to a small request can be
/// larger than the whole store. Every replica has to execute what is in the log, however large the
/// result. A server therefore checks a write before it submits it.
///
/// For the same reason a write must not scan too many keys, even if its response is small: all
/// replicas are busy in the meantime.
public final class ResponseSize {
  /// Scanning this many keys takes about a second. Scanning all keys twice is always allowed.
  private static final long MAX_KEYS = 10_000_000;

  /// The approximate size of a key-value in a response in addition to its key and value.
  private static final int OVERHEAD = 64;

  private final long bytesMax;
  private long bytes;

  private ResponseSize(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// Whether the response is larger than `bytesMax`.
  public static boolean exceeds(KvResponse response, long bytesMax) {
    ResponseSize size = new ResponseSize(bytesMax);
    size.add(response);
    return size.isExceeded();
  }

  /// The length of the longest key with its value in a response.
  public static int longestKeyValue(KvResponse response) {
    return max(response, ResponseSize::longest);
  }

  private static int longest(List<KeyValue> kvs) {
    return switch (kvs) {
      case RangeCursor cursor -> cursor.longest();
      case StoredKeyValues stored -> stored.longest();
      default -> kvs.stream().mapToInt(ResponseSize::length).max().orElse(0);
    };
  }

  /// Whether an iteration over a response scans the keys again, which may take long even if the
  /// response is small.
  public static boolean hasCursor(KvResponse response) {
    return max(response, kvs -> kvs instanceof RangeCursor ? 1 : 0) > 0;
  }

  /// The memory that an iteration over a response keeps between two key-values.
  public static int cursorMemory(KvResponse response) {
    return max(response, kvs -> kvs instanceof RangeCursor cursor ? cursor.memory() : 0);
  }

  private static int max(KvResponse response, ToIntFunction<List<KeyValue>> measure) {
    if (!(response instanceof KvResponse.Txn txn)) {
      return measure.applyAsInt(keyValues(response));
    }
    int max = 0;
    for (KvResponse each : txn.responses()) {
      max = Math.max(max, max(each, measure));
    }
    return max;
  }

  /// The key-values of a response, without those of nested responses.
  public static List<KeyValue> keyValues(KvResponse response) {
    return switch (response) {
      case KvResponse.Range range -> range.kvs();
      case KvResponse.Put put -> put.prevKvs();
      case KvResponse.DeleteRange delete -> delete.prevKvs();
      case KvResponse.Txn _,
          KvResponse.Compact _,
          KvResponse.Commit _,
          KvResponse.Prepare _,
          KvResponse.Finish _,
          KvResponse.GrantLease _,
          KvResponse.RevokeLease _,
          KvResponse.TakeOverLeases _,
          KvResponse.AttachTreeSession _,
          KvResponse.ChangeTree _,
          KvResponse.DeleteUnusedNodes _ ->
          List.of();
    };
  }

  /// Passes each key-value of a result without its value, and the length of that value, in any
  /// order. The newest version of a key needs no file of values for that.
  public static void forEachLength(List<KeyValue> kvs, ObjIntConsumer<KeyValue> action) {
    switch (kvs) {
      case RangeCursor cursor -> cursor.forEachLength(action);
      case StoredKeyValues stored -> stored.forEachLength(action);
      default -> kvs.forEach(kv -> action.accept(kv.withoutValue(), kv.value().length()));
    }
  }

  private static int length(KeyValue kv) {
    return kv.key().length() + kv.value().length();
  }

  /// Whether, for any content of the store, the response to a request can exceed the limit or the
  /// request can scan too many keys.
  ///
  /// @param valueBytesMax the maximum size of a key with its value
  public static boolean canExceed(KvOperation request, long bytesMax, long valueBytesMax) {
    return maximum(request, (double) valueBytesMax + OVERHEAD) > bytesMax;
  }

  private static double maximum(KvOperation request, double eachMax) {
    return switch (request) {
      case KvOperation.Range range when range.countOnly() && range.revision() <= 0 -> 0;
      case KvOperation.Range range ->
          KeyRange.isSingle(range.rangeEnd()) ? eachMax : Double.MAX_VALUE;
      case Command.Put put -> put.prevKv() ? eachMax : 0;
      case Command.DeleteRange delete when !delete.prevKv() -> 0;
      case Command.DeleteRange delete ->
          KeyRange.isSingle(delete.rangeEnd()) ? eachMax : Double.MAX_VALUE;
      case Command.Txn txn when comparesRanges(txn) -> Double.MAX_VALUE;
      case Command.Txn txn ->
          Math.max(maximum(txn.success(), eachMax), maximum(txn.failure(), eachMax));
      case KvOperation.Empty _ -> 0;
    };
  }

  private static boolean comparesRanges(Command.Txn txn) {
    for (Compare compare : txn.compares()) {
      if (!KeyRange.isSingle(compare.rangeEnd())) {
        return true;
      }
    }
    return false;
  }

  private static double maximum(List<KvOperation> requests, double eachMax) {
    double sum = 0;
    for (KvOperation request : requests) {
      sum += maximum(request, eachMax);
    }
    return sum;
  }

  /// Whether, for the content of this view, the response to a request would exceed the limit or the
  /// request would scan too many keys.
  public static boolean wouldExceed(KvOperation request, KvView view, long bytesMax) {
    if (keys(request, view) > Math.max(MAX_KEYS, 2L * view.count())) {
      return true;
    }
    ResponseSize size = new ResponseSize(bytesMax);
    size.new DryRun(view).carryOut(request);
    return size.isExceeded();
  }

  /// The maximum number of keys that a request scans, whichever branches run.
  private static long keys(KvOperation request, KvView view) {
    return switch (request) {
      case KvOperation.Range range -> scanned(range, view.count(range.key(), range.rangeEnd()));
      case Command.DeleteRange delete -> view.count(delete.key(), delete.rangeEnd());
      case Command.Txn txn ->
          txn.compares().stream()
                  .mapToLong(compare -> view.count(compare.key(), compare.rangeEnd()))
                  .sum()
              + Math.max(keys(txn.success(), view), keys(txn.failure(), view));
      case Command.Put _, KvOperation.Empty _ -> 1;
    };
  }

  /// On a replica with a full disk, sorting by another target than the key scans the range once for
  /// each batch of the result.
  private static long scanned(KvOperation.Range range, long count) {
    if (range.sortTarget() == SortTarget.KEY || range.countOnly()) {
      return count;
    }
    return count * SortedScan.passes(range.limit() > 0 ? Math.min(range.limit(), count) : count);
  }

  private static long keys(List<KvOperation> requests, KvView view) {
    return requests.stream().mapToLong(request -> keys(request, view)).sum();
  }

  private boolean isExceeded() {
    return bytes > bytesMax;
  }

  private void add(KvResponse response) {
    if (response instanceof KvResponse.Txn txn) {
      for (KvResponse each : txn.responses()) {
        add(each);
      }
    } else if (!isExceeded()) {
      List<KeyValue> kvs = keyValues(response);
      bytes += (long) OVERHEAD * kvs.size() + LazyKeyValues.bytesOf(kvs);
    }
    bytes += OVERHEAD;
  }

  /// Adds up the responses of operations without changing anything. For keys that the request
  /// itself writes, it counts both the old and the new version, because the response may contain
  /// either.
  private final class DryRun implements TxnPlan.Target {
    private final KvView view;
    private final SortedMap<Bytes, KeyValue> written = new TreeMap<>();

    DryRun(KvView view) {
      this.view = view;
    }

    void carryOut(KvOperation request) {
      switch (request) {
        case KvOperation.Range range -> range(range);
        case Command.Put put -> put(put);
        case Command.DeleteRange delete -> delete(delete);
        case Command.Txn txn -> view.plan(txn).ifPresent(plan -> plan.run(this));
        case KvOperation.Empty _ -> {}
      }
    }

    @Override
    public KvResponse.Range range(KvOperation.Range range) {
      if (!isExceeded() && view.range(range) instanceof KvResponse.Range response) {
        add(response);
        if (!range.countOnly() && !range.keysOnly()) {
          addWritten(range.key(), range.rangeEnd());
        }
      }
      return new KvResponse.Range(0, List.of(), false, 0);
    }

    private void addWritten(Bytes key, Bytes rangeEnd) {
      Bytes end = KeyRange.isSingle(rangeEnd) ? KeyMap.successor(key) : KeyRange.end(rangeEnd);
      for (Map.Entry<Bytes, KeyValue> each : written.tailMap(key).entrySet()) {
        if (isExceeded() || (!end.isEmpty() && each.getKey().compareTo(end) >= 0)) {
          return;
        }
        bytes += OVERHEAD + length(each.getValue());
      }
    }

    @Override
    public KvResponse.Put put(Command.Put put) {
      if (put.prevKv()) {
        range(new KvOperation.Range(put.key()));
      }
      written.put(put.key(), new KeyValue(put.key(), put.value(), 0, 0, 1, 0));
      return new KvResponse.Put(0, Optional.empty());
    }

    @Override
    public KvResponse.DeleteRange delete(Command.DeleteRange delete) {
      if (delete.prevKv()) {
        range(new KvOperation.Range(delete.key(), delete.rangeEnd()));
      }
      return new KvResponse.DeleteRange(0, 0, List.of());
    }
  }
}

package io.quorate.kv.range;

import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.LazyKeyValues;
import io.quorate.kv.RangeResult;
import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.KeyMap;

/// Reads the ranges of one command, also the keys that it deletes if the response contains them.
///
/// The response may wait until there is memory for it. So only short values are loaded at once; of
/// the others, it has a view. A txn may also have so many ranges that their small results do not
/// fit into memory together. After many keys, each further result is a [RangeCursor].
public final class TxnReads {
  private static final int HELD_MAX = 16_384;
  private static final long LOADED_BYTES_MAX = 1 << 20;

  /// A result that refers to the keys keeps a leaf in memory, which counts as so many keys.
  private static final int LEAF_KEYS = 64;

  private final boolean areKeysChanging;
  private int heldKeys;
  private long loadedBytes;

  /// @param areKeysChanging whether the keys will change before the results are used
  public TxnReads(boolean areKeysChanging) {
    this.areKeysChanging = areKeysChanging;
  }

  public RangeResult range(
      KeyMap keys, ChangeLog.View log, long current, long compacted, KvOperation.Range request) {
    int leavesMax = heldKeys < HELD_MAX ? RangeRead.LEAVES_MAX : 0;
    RangeResult result = RangeRead.range(keys, log, current, compacted, request, leavesMax);
    if (!(result instanceof KvResponse.Range response) || response.kvs() instanceof RangeCursor) {
      return result;
    }
    heldKeys += response.kvs().size();
    if (!areKeysChanging) {
      heldKeys += LEAF_KEYS;
      return response;
    }
    long bytes = LazyKeyValues.bytesOf(response.kvs());
    if (bytes > LOADED_BYTES_MAX - loadedBytes) {
      return RangeRead.range(keys, log, current, compacted, request, 0);
    }
    loadedBytes += bytes;
    return response.inMemory();
  }
}

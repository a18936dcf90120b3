package io.quorate.kv;

import io.quorate.kv.mvcc.ChangeLog;
import io.quorate.kv.mvcc.KeyMap;
import java.util.AbstractList;
import java.util.Iterator;
import java.util.List;
import java.util.ListIterator;

/// Reads the ranges of one command, also the keys that it deletes if the answer contains them.
///
/// The answer may wait until there is memory for it. So only short values are loaded at once; of
/// the others, it has a view. Ranges may also name the same keys so often that not even references
/// to the results fit into memory. After many keys, a further range is read again each time it is
/// iterated over.
final class TxnReads {
  private static final int HELD_MAX = 100_000;
  private static final long LOADED_BYTES_MAX = 1 << 20;

  private final boolean areKeysChanging;
  private int readKeys;
  private long loadedBytes;

  /// @param areKeysChanging whether the keys will change before the results are used
  TxnReads(boolean areKeysChanging) {
    this.areKeysChanging = areKeysChanging;
  }

  RangeResult range(
      KeyMap keys, ChangeLog.View log, long current, long compacted, KvOperation.Range request) {
    RangeResult result = RangeRead.range(keys, log, current, compacted, request);
    if (!(result instanceof KvResponse.Range response)) {
      return result;
    }
    int size = response.kvs().size();
    if (size <= HELD_MAX - readKeys) {
      readKeys += size;
      return areKeysChanging
          ? withoutKeys(response, keys, log, current, compacted, request)
          : response;
    }
    return new KvResponse.Range(
        response.revision(),
        new LazyRange(new KvView(keys.view(), log, List.of(), current, compacted), request, size),
        response.more(),
        response.count());
  }

  /// Returns a result that does not depend on the keys as they change.
  private RangeResult withoutKeys(
      KvResponse.Range response,
      KeyMap keys,
      ChangeLog.View log,
      long current,
      long compacted,
      KvOperation.Range request) {
    long bytes = response.kvs() instanceof StoredKeyValues stored ? stored.bytes() : 0;
    if (bytes > LOADED_BYTES_MAX - loadedBytes) {
      return RangeRead.range(keys.view(), log, current, compacted, request);
    }
    loadedBytes += bytes;
    return response.inMemory();
  }

  /// The keys of a range at the time of the txn. Immutable.
  static final class LazyRange extends AbstractList<KeyValue> {
    private final KvView view;
    private final KvOperation.Range request;
    private final int size;

    LazyRange(KvView view, KvOperation.Range request, int size) {
      this.view = view;
      this.request = request;
      this.size = size;
    }

    List<KeyValue> read() {
      return view.range(request) instanceof KvResponse.Range response ? response.kvs() : List.of();
    }

    @Override
    public int size() {
      return size;
    }

    @Override
    public KeyValue get(int index) {
      return read().get(index);
    }

    @Override
    public Iterator<KeyValue> iterator() {
      return read().iterator();
    }

    @Override
    public ListIterator<KeyValue> listIterator(int index) {
      return read().listIterator(index);
    }
  }
}

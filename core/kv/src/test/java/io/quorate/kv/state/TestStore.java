package io.quorate.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvHash;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.MalformedSnapshotException;
import io.quorate.kv.RangeResult;
import io.quorate.kv.format.KvCodec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A store with short methods for tests. Commands are encoded and decoded, like those in a log.
public final class TestStore {
  private KvStore store = new KvStore();

  public static Bytes bytes(String text) {
    return Bytes.utf8(text);
  }

  public static Command.Put putOf(String key, String value) {
    return new Command.Put(bytes(key), bytes(value));
  }

  static Command.Put putWithPrevKv(String key, String value) {
    return new Command.Put(bytes(key), bytes(value), 0, true, false, false);
  }

  public static Command.Put putIgnoringValue(String key) {
    return new Command.Put(bytes(key), Bytes.EMPTY, 0, false, true, false);
  }

  static Command.Put putIgnoringLease(String key, String value) {
    return new Command.Put(bytes(key), bytes(value), 0, false, false, true);
  }

  public static Command.DeleteRange deletionOf(String key) {
    return new Command.DeleteRange(bytes(key));
  }

  public static Command.DeleteRange deletionOf(String key, String end) {
    return new Command.DeleteRange(bytes(key), bytes(end), false);
  }

  public static Command.Txn txnOf(KvOperation... ops) {
    return new Command.Txn(List.of(), List.of(ops), List.of());
  }

  public KvStore store() {
    return store;
  }

  public long revision() {
    return store.revision();
  }

  public KvResult apply(Command command) {
    return store.apply(KvCodec.encode(command));
  }

  public KvResponse.Put put(String key, String value) {
    return (KvResponse.Put) apply(putOf(key, value));
  }

  public KvResponse.DeleteRange delete(String key) {
    return (KvResponse.DeleteRange) apply(deletionOf(key));
  }

  KvResponse.DeleteRange delete(String key, String end) {
    return (KvResponse.DeleteRange) apply(deletionOf(key, end));
  }

  KvResponse.Txn txn(KvOperation... ops) {
    return (KvResponse.Txn) apply(txnOf(ops));
  }

  KvResponse.Compact compact(long revision) {
    return (KvResponse.Compact) apply(new Command.Compact(revision, false));
  }

  /// Compacts and frees all memory at once.
  public void compactCompletely(long revision) {
    compact(revision);
    continueCompaction();
  }

  void continueCompaction() {
    while (store.continueCompaction()) {}
  }

  public @Nullable KeyValue get(String key) {
    return get(Ranges.key(key));
  }

  /// The only key of a range, null if there is none.
  @Nullable KeyValue get(Ranges range) {
    List<KeyValue> kvs = range(range).kvs();
    assertThat(kvs).hasSizeLessThanOrEqualTo(1);
    return kvs.isEmpty() ? null : kvs.getFirst();
  }

  KvResponse.Range range(Ranges range) {
    RangeResult result = result(range);
    assertThat(result).isInstanceOf(KvResponse.Range.class);
    return (KvResponse.Range) result;
  }

  /// What the store and a view of it answer alike.
  RangeResult result(Ranges range) {
    RangeResult result = store.range(range.build());
    assertThat(store.view().range(range.build())).isEqualTo(result);
    return result;
  }

  List<String> keys(Ranges range) {
    return range(range).kvs().stream().map(kv -> kv.key().toUtf8()).toList();
  }

  KvHash hash() {
    return (KvHash) store.view().hash(0);
  }

  List<Bytes> snapshot() {
    return snapshotOf(store.snapshot());
  }

  static List<Bytes> snapshotOf(KvSnapshot snapshot) {
    List<Bytes> chunks = new ArrayList<>();
    snapshot.writeTo(chunk -> chunks.add(Bytes.copyOf(chunk, chunk.remaining())));
    return chunks;
  }

  /// Replaces the store by one that is restored from its snapshot.
  void restart() {
    try {
      store = KvStore.restore(snapshot());
    } catch (MalformedSnapshotException e) {
      throw new AssertionError(e);
    }
  }
}

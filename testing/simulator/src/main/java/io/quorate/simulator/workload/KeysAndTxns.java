package io.quorate.simulator.workload;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.Compare;
import io.quorate.kv.KvOperation;
import java.util.List;
import java.util.random.RandomGenerator;

/// Puts, deletions, ranges and transactions over a few keys, sometimes with long values. Some
/// commands need old values, which a node may have to read from its disk.
final class KeysAndTxns implements Workload {
  private static final int COUNT = 20;
  private static final int PADDING_MAX = 500;
  private static final Bytes FIRST = Bytes.utf8("key/");
  private static final Bytes END = Bytes.utf8("key0");

  private final boolean readsRevisions;

  /// @param readsRevisions whether half of the requests are reads at earlier revisions
  KeysAndTxns(boolean readsRevisions) {
    this.readsRevisions = readsRevisions;
  }

  @Override
  public Behaviour client() {
    return readsRevisions
        ? (tag, random) -> random.nextBoolean() ? earlierRead(random) : next(tag, random)
        : KeysAndTxns::next;
  }

  private static Request earlierRead(RandomGenerator random) {
    return random.nextBoolean()
        ? new Request.EarlierRead(key(random), Bytes.EMPTY)
        : new Request.EarlierRead(FIRST, END);
  }

  private static Request next(String tag, RandomGenerator random) {
    return switch (random.nextInt(10)) {
      case 0, 1 -> read(new KvOperation.Range(key(random)));
      case 2 -> read(new KvOperation.Range(FIRST, END));
      case 3 -> new Request.Write(deletion(tag, random));
      case 4 -> new Request.Write(swap(tag, random));
      case 5 -> new Request.Write(random.nextBoolean() ? touch(tag, random) : replace(tag, random));
      default -> new Request.Write(put(key(random), tag, random));
    };
  }

  private static Bytes key(RandomGenerator random) {
    return Bytes.utf8("key/" + random.nextInt(COUNT));
  }

  private static Command.Put put(Bytes key, String tag, RandomGenerator random) {
    int padding = random.nextInt(20) == 0 ? random.nextInt(PADDING_MAX) : 0;
    Bytes value = Bytes.utf8(tag + ".".repeat(padding));
    return new Command.Put(key, value, 0, random.nextInt(4) == 0, false, false);
  }

  /// Deletes one or several keys. The put makes the command unique.
  private static Command.Txn deletion(String tag, RandomGenerator random) {
    Bytes key = key(random);
    Bytes end = random.nextBoolean() ? Bytes.EMPTY : Bytes.utf8("key/3");
    KvOperation delete = new Command.DeleteRange(key, end, random.nextBoolean());
    return new Command.Txn(List.of(), List.of(delete, mark(tag)), List.of());
  }

  /// Overwrites a key if its version is low, and reads it otherwise.
  private static Command.Txn swap(String tag, RandomGenerator random) {
    Bytes key = key(random);
    Compare young =
        new Compare(
            key, Compare.Relation.LESS, new Compare.Operand.Version(1 + random.nextInt(10)));
    return new Command.Txn(
        List.of(young),
        List.of(put(key, tag, random), new KvOperation.Range(key)),
        List.of(new KvOperation.Range(key), mark(tag)));
  }

  /// Writes a key once more with the same value, if it exists.
  private static Command.Txn touch(String tag, RandomGenerator random) {
    Bytes key = key(random);
    Compare missing = new Compare(key, Compare.Relation.LESS, new Compare.Operand.Version(1));
    return new Command.Txn(
        List.of(missing),
        List.of(put(key, tag, random)),
        List.of(
            new Command.Put(key, Bytes.EMPTY, 0, random.nextBoolean(), true, false), mark(tag)));
  }

  /// Overwrites a key if its value is less than another one.
  private static Command.Txn replace(String tag, RandomGenerator random) {
    Bytes key = key(random);
    Bytes value = Bytes.utf8("c" + random.nextInt(10));
    Compare less = new Compare(key, Compare.Relation.LESS, new Compare.Operand.Value(value));
    return new Command.Txn(
        List.of(less),
        List.of(put(key, tag, random)),
        List.of(new KvOperation.Range(key), mark(tag)));
  }

  private static KvOperation mark(String tag) {
    return new Command.Put(Bytes.utf8("mark"), Bytes.utf8(tag));
  }

  private static Request read(KvOperation.Range range) {
    return new Request.Read(range, _ -> {});
  }
}

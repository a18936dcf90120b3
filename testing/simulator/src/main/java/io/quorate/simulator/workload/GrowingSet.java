package io.quorate.simulator.workload;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import java.util.List;
import java.util.random.RandomGenerator;

/// Adds elements to a set. When it is large, a transaction deletes it and begins the next one.
final class GrowingSet implements Workload {
  private static final int ELEMENTS_MAX = 100;

  private int added;
  private int number = 1;

  @Override
  public Behaviour client() {
    return this::next;
  }

  private Request next(String tag, RandomGenerator random) {
    if (random.nextInt(10) < 3) {
      return new Request.Read(new KvOperation.Range(key(number, ""), key(number + 1, "")), _ -> {});
    }
    if (++added % ELEMENTS_MAX > 0) {
      return new Request.Write(element(tag));
    }
    Command.DeleteRange earlier = new Command.DeleteRange(key(0, ""), key(++number, ""), false);
    return new Request.Write(new Command.Txn(List.of(), List.of(earlier, element(tag)), List.of()));
  }

  private Command.Put element(String tag) {
    return new Command.Put(key(number, tag), Bytes.utf8(tag));
  }

  /// Keys of a later set are greater.
  private static Bytes key(int set, String tag) {
    String digits = Integer.toString(100_000 + set);
    return Bytes.utf8("set/" + digits + "/" + tag);
  }
}

package io.quorate.kv.state;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KvOperation;
import io.quorate.kv.SortOrder;
import io.quorate.kv.SortTarget;

/// A range request, made of what differs from the default.
public final class Ranges {
  private final Bytes key;
  private final Bytes end;
  private long limit;
  private long revision;
  private SortOrder order = SortOrder.NONE;
  private SortTarget target = SortTarget.KEY;
  private boolean serializable;
  private boolean keysOnly;
  private boolean countOnly;
  private long minMod;
  private long maxMod;
  private long minCreate;
  private long maxCreate;

  private Ranges(Bytes key, Bytes end) {
    this.key = key;
    this.end = end;
  }

  static Ranges of(Bytes key, Bytes end) {
    return new Ranges(key, end);
  }

  public static Ranges key(String key) {
    return new Ranges(Bytes.utf8(key), Bytes.EMPTY);
  }

  public static Ranges between(String key, String end) {
    return new Ranges(Bytes.utf8(key), Bytes.utf8(end));
  }

  public static Ranges everything() {
    return between("\0", "\0");
  }

  public Ranges limit(long limit) {
    this.limit = limit;
    return this;
  }

  public Ranges at(long revision) {
    this.revision = revision;
    return this;
  }

  public Ranges order(SortOrder order) {
    this.order = order;
    return this;
  }

  public Ranges by(SortTarget target) {
    this.target = target;
    return this;
  }

  Ranges serializable() {
    this.serializable = true;
    return this;
  }

  public Ranges keysOnly() {
    this.keysOnly = true;
    return this;
  }

  Ranges countOnly() {
    this.countOnly = true;
    return this;
  }

  public Ranges modifiedFrom(long min) {
    this.minMod = min;
    return this;
  }

  Ranges modifiedUpTo(long max) {
    this.maxMod = max;
    return this;
  }

  Ranges createdFrom(long min) {
    this.minCreate = min;
    return this;
  }

  Ranges createdUpTo(long max) {
    this.maxCreate = max;
    return this;
  }

  public KvOperation.Range build() {
    return new KvOperation.Range(
        key,
        end,
        limit,
        revision,
        order,
        target,
        serializable,
        keysOnly,
        countOnly,
        minMod,
        maxMod,
        minCreate,
        maxCreate);
  }
}

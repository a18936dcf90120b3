package io.quorate.histories;

import io.quorate.checker.specification.FifoQueue;
import io.quorate.checker.specification.GrowSet;
import io.quorate.checker.specification.KeyValue;
import io.quorate.checker.specification.Mutex;
import io.quorate.checker.specification.NilResult;
import io.quorate.checker.specification.Register;
import io.quorate.checker.specification.Specification;
import io.quorate.checker.specification.VersionedRegister;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// What the clients of a history used: the second part of a model's name.
public enum ObjectKind {
  REGISTER("read, write"),
  CAS_REGISTER("read, write, cas of [expected new]"),
  KV("get, read of a key; put, write, append of [key value]; cas"),
  VERSIONED_REGISTER("read, write, cas of [version value]; Jepsen's etcd test"),
  SET("add, read of all elements"),
  FIFO_QUEUE("enqueue, dequeue, drain"),
  MUTEX("acquire, release"),
  TXN("transactions of r, w and append: [[:r x 1] [:append y 2]]");

  private final String operations;

  ObjectKind(String operations) {
    this.operations = operations;
  }

  static Optional<ObjectKind> named(String word) {
    return Stream.of(values()).filter(kind -> kind.word().equals(word)).findFirst();
  }

  /// The name in `--model`.
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// Its operations, for people.
  public String operations() {
    return operations;
  }

  /// Whether it consists of registers. Their histories can have all levels.
  boolean isRegisters() {
    return this == REGISTER || this == CAS_REGISTER || this == KV;
  }

  boolean hasInitialValue() {
    return isRegisters() || this == TXN;
  }

  /// The behaviour of an object with single operations.
  public Specification<?> specification(Object initial, NilResult nil) {
    return switch (this) {
      case REGISTER -> new Register(initial, nil, false);
      case CAS_REGISTER -> new Register(initial, nil, true);
      case KV -> new KeyValue(initial, nil);
      case VERSIONED_REGISTER -> new VersionedRegister();
      case SET -> new GrowSet(nil);
      case FIFO_QUEUE -> new FifoQueue(nil);
      case MUTEX -> new Mutex();
      case TXN -> throw new IllegalStateException("transactions are not single operations");
    };
  }
}

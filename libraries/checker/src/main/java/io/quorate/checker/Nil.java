package io.quorate.checker;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// The value of an operation that has none, as Clojure's `nil` and JSON's `null`.
@API(status = STABLE)
public enum Nil {
  NIL;

  @Override
  public String toString() {
    return "nil";
  }
}

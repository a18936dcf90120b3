package io.quorate.protocol.zab;

import io.quorate.protocol.Content;
import java.util.List;

/// A change of the state, which a primary has computed from all changes before it.
public record Transaction(Zxid zxid, Content value) {
  /// The last transaction of a history.
  static Zxid last(List<Transaction> history) {
    return history.isEmpty() ? Zxid.NONE : history.getLast().zxid();
  }

  @Override
  public String toString() {
    return zxid + " " + value;
  }
}

package io.quorate.client;

import io.quorate.bytes.Bytes;

/// The leadership of this client in an election, until it is closed or lost. Closing it resigns.
public final class Leadership extends Lock {
  Leadership(Place place) {
    super(place);
  }

  /// Changes the value that [EtcdClient#leader] returns.
  public Outcome<Written> proclaim(Bytes value) {
    return put(ProtoBytes.put(key(), value, place().lease().id())).join();
  }
}

package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.bytes.Bytes;
import io.quorate.client.wire.ProtoBytes;
import org.apiguardian.api.API;

/// The leadership of this client in an election, until it is closed or lost. Closing it resigns.
@API(status = STABLE)
public final class Leadership extends Lock {
  Leadership(Place place) {
    super(place);
  }

  /// Changes the value that [EtcdClient#leader] returns.
  public Outcome<Written> proclaim(Bytes value) {
    return place().calls().await(put(ProtoBytes.put(key(), value, place().lease().id())));
  }
}

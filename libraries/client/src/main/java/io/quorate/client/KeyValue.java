package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.bytes.Bytes;
import io.quorate.client.wire.ProtoBytes;
import org.apiguardian.api.API;

/// A key with its value, as stored.
///
/// @param createRevision the revision of the put that created the key
/// @param modRevision the revision of the last put
/// @param version how many puts since the key was created; 1 after the first
/// @param lease the key's lease; 0 if it has none
@API(status = STABLE)
public record KeyValue(
    Bytes key, Bytes value, long createRevision, long modRevision, long version, long lease) {
  static KeyValue of(io.quorate.api.mvcc.KeyValue stored) {
    return new KeyValue(
        ProtoBytes.bytes(stored.getKey()),
        ProtoBytes.bytes(stored.getValue()),
        stored.getCreateRevision(),
        stored.getModRevision(),
        stored.getVersion(),
        stored.getLease());
  }
}

package io.quorate.client.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.quorate.api.etcd.PutRequest;
import io.quorate.bytes.Bytes;
import java.util.Arrays;

/// Converts to and from protobuf messages.
public final class ProtoBytes {
  private ProtoBytes() {}

  /// Shares the array: both types are immutable.
  public static ByteString of(Bytes bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes.asBuffer());
  }

  public static Bytes bytes(ByteString string) {
    return Bytes.wrap(string.toByteArray());
  }

  /// @param lease 0 for none
  public static PutRequest put(Bytes key, Bytes value, long lease) {
    return PutRequest.newBuilder().setKey(of(key)).setValue(of(value)).setLease(lease).build();
  }

  /// The exclusive end of the range of all keys with this prefix: the prefix with its last byte
  /// that is not 255 raised by one. There is none for no bytes and for 255s only; etcd then takes
  /// one zero byte for "to the end".
  public static ByteString endOfPrefix(Bytes prefix) {
    var end = prefix.toArray();
    for (int last = end.length - 1; last >= 0; last--) {
      if (end[last] != -1) {
        end[last]++;
        return UnsafeByteOperations.unsafeWrap(Arrays.copyOf(end, last + 1));
      }
    }
    return ByteString.copyFrom(new byte[1]);
  }
}

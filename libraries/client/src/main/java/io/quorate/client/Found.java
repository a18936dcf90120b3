package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.api.etcd.RangeResponse;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;

/// The result of a read.
///
/// @param revision the keyspace's revision at the node that answered
/// @param keyValues in ascending order of keys
/// @param count how many keys the range has; more than returned if the read had a limit
@API(status = STABLE)
public record Found(long revision, List<KeyValue> keyValues, long count) {
  public Found {
    keyValues = List.copyOf(keyValues);
  }

  /// The result of a read that returned all keys.
  public Found(long revision, List<KeyValue> keyValues) {
    this(revision, keyValues, keyValues.size());
  }

  /// Reads a response of the API.
  public static Found of(RangeResponse response) {
    return of(response, response.getHeader().getRevision());
  }

  static Found of(RangeResponse response, long revision) {
    return new Found(
        revision, response.getKvsList().stream().map(KeyValue::of).toList(), response.getCount());
  }

  /// The first key; the only one there can be if one key was asked for.
  public Optional<KeyValue> first() {
    return keyValues.isEmpty() ? Optional.empty() : Optional.of(keyValues.get(0));
  }
}

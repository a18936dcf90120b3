package io.quorate.optimistic;

import io.quorate.bytes.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The keyspaces, as one attempt of a transaction reaches them: by a connection to a server, or in
/// the node that a program embeds. Methods block.
public interface Store {
  /// Longer ranges are refused: the commit validates each of their keys.
  int RANGE_KEYS_MAX = 1000;

  /// After this time a store ends a reservation, since its client may be gone.
  Duration RESERVATION_MAX = Duration.ofSeconds(3);

  /// @param end as in etcd: empty for `key` alone, one zero byte for all keys from `key` on
  record Range(Bytes key, Bytes end) {}

  /// Identifies the data of a keyspace. It has other data if it was dropped and created again, if
  /// it was restored, or if the cluster has lost its data.
  ///
  /// @param group the keyspace's group, or 0 if the store does not name it
  /// @param history 0 if the store does not name it
  record Origin(long group, long history) {
    public static final Origin UNKNOWN = new Origin(0, 0);
  }

  /// @param values of at most [#RANGE_KEYS_MAX] keys
  /// @param count of all keys in the range
  record Found(SortedMap<Bytes, Bytes> values, long count, long revision, Origin origin) {}

  /// An entry of a read set.
  record Read(Range range, long count, long revision) {}

  /// What a transaction does in one keyspace.
  ///
  /// @param origin of all that was read
  /// @param writes an empty value is a deletion
  record Part(Origin origin, List<Read> reads, SortedMap<Bytes, Optional<Bytes>> writes) {
    Part withoutWrites() {
      return new Part(origin, reads, new TreeMap<>());
    }
  }

  @FunctionalInterface
  interface Request<R> {
    R make() throws RequestFailure;
  }

  /// Makes other transactions wait that write what an aborted attempt had accessed.
  ///
  /// @param reads by keyspace: what the first reads of that attempt find now, in their order
  record Reservation(long id, Map<String, List<Request<Found>>> reads) {}

  /// @param mayBeOld whether the read need not wait for prepared transactions that are about to
  ///   change the keys. The commit validates the values
  Found read(String keyspace, Range range, boolean mayBeOld) throws RequestFailure;

  /// Reads at once what an aborted attempt had read, and reserves what it had accessed.
  ///
  /// @return empty if the store refuses. The attempt then reads key by key
  Optional<Reservation> reserve(SortedMap<String, Part> aborted) throws RequestFailure;

  /// @param reservation ends with the commit; 0 if there is none
  void commit(SortedMap<String, Part> parts, long reservation) throws RequestFailure;

  /// Commits parts without writes, to find out whether a body has failed on valid values.
  ///
  /// @param thrown by the body
  default void validate(SortedMap<String, Part> reads, long reservation, Throwable thrown)
      throws RequestFailure {
    commit(reads, reservation);
  }

  /// The failure of an attempt that has read data of two origins in a keyspace.
  RequestFailure otherOrigin(String keyspace);
}

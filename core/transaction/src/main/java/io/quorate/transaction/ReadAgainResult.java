package io.quorate.transaction;

import io.quorate.kv.KvResponse;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The present values of what an aborted transaction had read; see [Coordinator#readAgain].
///
/// @param reservation to be named by the commit
/// @param ranges by keyspace, one for each entry of the read set, in the same order. A long range
///   is cut after [io.quorate.optimistic.Store#RANGE_KEYS_MAX] keys
public record ReadAgainResult(long reservation, SortedMap<String, List<KvResponse.Range>> ranges) {
  public ReadAgainResult {
    ranges = Collections.unmodifiableSortedMap(new TreeMap<>(ranges));
  }
}

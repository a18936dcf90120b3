package io.quorate.client;

import static org.apiguardian.api.API.Status.DEPRECATED;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apiguardian.api.API;

/// The measurements of a load, without filling and warm-up.
///
/// @param succeeded requests without an error
/// @param missed reads among them that found no key
/// @param elapsed from the first request to the last response
/// @param errors how often each occurred, most frequent first
@API(status = DEPRECATED)
public record LoadResult(
    long succeeded, long missed, Duration elapsed, Latencies latencies, Map<Failure, Long> errors) {
  public LoadResult {
    errors = Collections.unmodifiableMap(new LinkedHashMap<>(errors));
  }

  /// Successful requests per second.
  public double throughput() {
    return elapsed.isZero() ? 0 : succeeded * 1e9 / elapsed.toNanos();
  }

  public long failed() {
    return errors.values().stream().mapToLong(Long::longValue).sum();
  }
}

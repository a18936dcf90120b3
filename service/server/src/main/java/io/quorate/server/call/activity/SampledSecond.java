package io.quorate.server.call.activity;

import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A stratified sample of the requests that have ended in one second. Large, slow and rare requests
/// have reservoirs of their own, so a flood of small requests cannot hide them. Lock-free.
final class SampledSecond {
  /// So many requests of each keyspace and method count as rare.
  private static final int RARE_MAX = 2;

  final long number;

  private final Reservoir large;
  private final Reservoir slow;
  private final Reservoir rare;
  private final Reservoir ordinary;
  private final AtomicIntegerArray rareCounts = new AtomicIntegerArray(251);
  private final AtomicReference<@Nullable Sample> slowest = new AtomicReference<>();

  SampledSecond(long number) {
    this.number = number;
    this.large = new Reservoir(16, number);
    this.slow = new Reservoir(16, number);
    this.rare = new Reservoir(32, number);
    this.ordinary = new Reservoir(64, number);
  }

  Reservoir reservoirFor(long group, String method, boolean isLarge, boolean isSlow) {
    if (isLarge || isSlow) {
      return isLarge ? large : slow;
    }
    int cell = Math.floorMod(group + method.hashCode(), rareCounts.length());
    return rareCounts.get(cell) < RARE_MAX && rareCounts.incrementAndGet(cell) <= RARE_MAX
        ? rare
        : ordinary;
  }

  boolean isSlowest(long durationNanos) {
    Sample known = slowest.get();
    return known == null || durationNanos > known.durationNanos();
  }

  void offerSlowest(Sample sample) {
    slowest.updateAndGet(
        known -> known == null || sample.durationNanos() > known.durationNanos() ? sample : known);
  }

  /// The slowest request has the weight 0, since a reservoir has counted it already.
  void addTo(List<Sample.Weighted> samples) {
    List.of(large, slow, rare, ordinary).forEach(reservoir -> reservoir.addTo(samples));
    Sample known = slowest.get();
    if (known != null) {
      samples.add(new Sample.Weighted(known, 0));
    }
  }
}

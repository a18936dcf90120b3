package io.quorate.server.call.activity;

import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// A uniform sample of fixed size from any number of requests (reservoir sampling). It holds every
/// request until it is full. Lock-free.
final class Reservoir {
  static final int NO_SLOT = -1;

  private final AtomicReferenceArray<@Nullable Sample> slots;
  private final AtomicInteger offered = new AtomicInteger();
  private final long seed;

  Reservoir(int size, long seed) {
    this.slots = new AtomicReferenceArray<>(size);
    this.seed = seed;
  }

  /// Counts a request, and returns the slot for its sample, or [#NO_SLOT]. A hash of the count
  /// replaces a random number, so that threads share no generator and simulations repeat.
  int offer() {
    int count = offered.incrementAndGet();
    long slot = count <= slots.length() ? count - 1 : Math.unsignedMultiplyHigh(hash(count), count);
    return slot < slots.length() ? (int) slot : NO_SLOT;
  }

  private long hash(int count) {
    return new SplittableRandom((seed << Integer.SIZE) + count).nextLong();
  }

  void set(int slot, Sample sample) {
    slots.set(slot, sample);
  }

  void addTo(List<Sample.Weighted> samples) {
    double weight = Math.max(1, (double) offered.get() / slots.length());
    for (int slot = 0; slot < slots.length(); slot++) {
      Sample sample = slots.get(slot);
      if (sample != null) {
        samples.add(new Sample.Weighted(sample, weight));
      }
    }
  }
}

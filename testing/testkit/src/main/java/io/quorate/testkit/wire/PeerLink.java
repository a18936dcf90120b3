package io.quorate.testkit.wire;

import static org.apiguardian.api.API.Status.STABLE;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.apiguardian.api.API;

/// One direction of the network between two nodes. Thread-safe. Changes apply to frames that are
/// sent afterwards.
@API(status = STABLE)
public final class PeerLink {
  /// After this time TCP sends lost bytes again.
  private static final long REPETITION_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  // All guarded by this object's lock.
  private final SplittableRandom random;
  private LinkConditions weather = LinkConditions.RELIABLE;
  private boolean cut;
  private long delivered;
  private long dropped;

  PeerLink(long seed) {
    this.random = new SplittableRandom(seed);
  }

  /// Drops all frames, including those in flight. Existing connections stay open, and new ones are
  /// rejected.
  public synchronized void cut() {
    cut = true;
  }

  public synchronized void restore() {
    cut = false;
    notifyAll();
  }

  /// Sets the conditions.
  public synchronized void weather(LinkConditions next) {
    weather = next;
  }

  /// The number of delivered frames, including duplicates.
  public synchronized long delivered() {
    return delivered;
  }

  /// The number of dropped frames, including duplicates.
  public synchronized long dropped() {
    return dropped;
  }

  // ---- for passages

  synchronized boolean isCut() {
    return cut;
  }

  /// Waits as long as TCP needs to bring bytes over this link.
  void awaitPassage() throws InterruptedException {
    long delay = delays().stream().mapToLong(Long::longValue).min().orElse(REPETITION_NANOS);
    TimeUnit.NANOSECONDS.sleep(delay);
    synchronized (this) {
      while (cut) {
        wait();
      }
      delivered++;
    }
  }

  /// The delays of all copies of a frame, in nanoseconds: usually one.
  synchronized List<Long> delays() {
    List<Long> delays = new ArrayList<>(2);
    int copies = chance(weather.duplication()) ? 2 : 1;
    for (int copy = 0; copy < copies; copy++) {
      if (chance(weather.loss())) {
        dropped++;
      } else {
        long min = weather.delayMin().toNanos();
        long range = weather.delayMax().toNanos() - min;
        delays.add(range == 0 ? min : min + random.nextLong(range));
      }
    }
    return delays;
  }

  private boolean chance(double part) {
    return part > 0 && random.nextDouble() < part;
  }

  synchronized boolean isOrdered() {
    return weather.ordered();
  }

  /// Counts a frame at its arrival.
  ///
  /// @return whether it is delivered
  synchronized boolean arrives() {
    if (cut) {
      dropped++;
    } else {
      delivered++;
    }
    return !cut;
  }
}

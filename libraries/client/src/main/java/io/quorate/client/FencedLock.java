package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/// A [Lock] of the cluster behind Java's interface: it belongs to a thread, and is reentrant.
///
/// Threads that share this object queue in the process, and the first of them in the cluster. Two
/// objects with the same name exclude each other, even in one thread.
///
/// The methods that acquire it throw an [EtcdException] as [EtcdClient#lock] does. If they throw or
/// give up, nothing stays queued or held. Unlike a lock in memory it can be lost with its lease.
/// Then acquiring it once more and [#unlock] throw an [IllegalMonitorStateException].
@API(status = STABLE)
public final class FencedLock implements java.util.concurrent.locks.Lock {
  private final Environment environment;
  private final String name;
  private final Supplier<LockQueue.Attempt<Lock>> queue;
  private final ReentrantLock owner = new ReentrantLock(true);

  /// Guarded by `owner`.
  private @Nullable Lock held;

  /// @param queue enters the queue with a new lease
  FencedLock(Environment environment, String name, Supplier<LockQueue.Attempt<Lock>> queue) {
    this.environment = environment;
    this.name = name;
    this.queue = queue;
  }

  @Override
  public void lock() {
    owner.lock();
    acquire(() -> Optional.of(queue.get().join()));
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    owner.lockInterruptibly();
    acquire(() -> Optional.of(queue.get().await()));
  }

  /// Asks the cluster, but does not wait for another holder.
  @Override
  public boolean tryLock() {
    return owner.tryLock() && acquire(() -> queue.get().joinIfFree());
  }

  /// Ends at most a second after the time, even if the cluster does not answer. That second lets it
  /// acquire a free lock with a time of zero. Without an answer it returns false, and leaves the
  /// queue in the background.
  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    long start = environment.nanoTime();
    Duration wait = Duration.ofNanos(Math.max(0, unit.toNanos(time)));
    return owner.tryLock(time, unit)
        && acquire(() -> queue.get().awaitAtMost(wait.minusNanos(environment.nanoTime() - start)));
  }

  private interface Acquisition<E extends Exception> {
    Optional<Lock> run() throws E;
  }

  /// Follows the acquisition of `owner`, which it undoes unless it succeeds.
  private <E extends Exception> boolean acquire(Acquisition<E> inCluster) throws E {
    boolean isAcquired = false;
    try {
      if (held == null) {
        held = inCluster.run().orElse(null);
      } else if (!held.isHeld()) {
        throw lost();
      }
      isAcquired = held != null;
      return isAcquired;
    } finally {
      if (!isAcquired) {
        owner.unlock();
      }
    }
  }

  /// @throws IllegalMonitorStateException if this thread has not acquired the lock, or if the lock
  ///   was lost. In the second case the call counts, so the lock can be acquired again
  @Override
  public void unlock() {
    Lock lock = owned();
    boolean wasHeld = lock.isHeld();
    try {
      if (owner.getHoldCount() == 1) {
        held = null;
        lock.close();
      }
    } finally {
      owner.unlock();
    }
    if (!wasHeld) {
      throw lost();
    }
  }

  /// As [Lock#fencingToken]. Reentering does not change it.
  ///
  /// @throws IllegalMonitorStateException if this thread has not acquired the lock
  public long fencingToken() {
    return owned().fencingToken();
  }

  /// Whether this thread has acquired the lock, and it is [held][Lock#isHeld].
  public boolean isHeldByCurrentThread() {
    return owner.isHeldByCurrentThread() && owned().isHeld();
  }

  /// @throws UnsupportedOperationException always
  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException("a lock of the cluster has no conditions");
  }

  private Lock owned() {
    if (!owner.isHeldByCurrentThread() || held == null) {
      throw new IllegalMonitorStateException("this thread does not hold lock " + name);
    }
    return held;
  }

  private IllegalMonitorStateException lost() {
    return new IllegalMonitorStateException("lock " + name + " was lost; another may have held it");
  }
}

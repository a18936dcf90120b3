package io.quorate.spring;

import static org.apiguardian.api.API.Status.STABLE;

import io.quorate.client.EtcdClient;
import io.quorate.client.FencedLock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.apiguardian.api.API;
import org.springframework.integration.support.locks.LockRegistry;

/// Locks of the cluster for Spring Integration. They behave as [FencedLock] does, and all that one
/// registry returns for a key are the same lock. Keys are compared by their text.
///
/// The registry remembers a lock only while a thread holds it or waits for it, so it needs no
/// expiry. Thread-safe.
@API(status = STABLE)
public final class QuorateLockRegistry implements LockRegistry<Lock> {
  private final EtcdClient client;
  private final String prefix;
  private final Duration ttl;
  private final Map<String, Used> used = new ConcurrentHashMap<>();

  /// @param uses the acquisitions that are under way or not yet undone
  private record Used(FencedLock lock, int uses) {}

  /// @param prefix precedes each key in the cluster
  /// @param ttl after this time a crashed application loses its locks
  public QuorateLockRegistry(EtcdClient client, String prefix, Duration ttl) {
    this.client = client;
    this.prefix = prefix;
    this.ttl = ttl;
  }

  @Override
  public Lock obtain(Object key) {
    return new Handle(name(key));
  }

  /// As [FencedLock#fencingToken].
  ///
  /// @throws IllegalMonitorStateException if this thread has not acquired the lock
  public long fencingToken(Object key) {
    return inUse(name(key)).fencingToken();
  }

  /// A lock's queue is all keys below its name and a slash. Without the escape, the holder of `a/b`
  /// would stand in the queue of `a`.
  static String escape(String text) {
    return text.replace("%", "%25").replace("/", "%2F");
  }

  private String name(Object key) {
    return prefix + escape(key.toString());
  }

  /// The number of locks that are remembered.
  int size() {
    return used.size();
  }

  private FencedLock inUse(String name) {
    Used entry = used.get(name);
    if (entry == null) {
      throw new IllegalMonitorStateException("this thread does not hold lock " + name);
    }
    return entry.lock();
  }

  private interface Acquisition<E extends Exception> {
    boolean acquire(FencedLock lock) throws E;
  }

  private final class Handle implements Lock {
    private final String name;

    Handle(String name) {
      this.name = name;
    }

    @Override
    public void lock() {
      acquire(lock -> {
        lock.lock();
        return true;
      });
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
      acquire(lock -> {
        lock.lockInterruptibly();
        return true;
      });
    }

    @Override
    public boolean tryLock() {
      return acquire(FencedLock::tryLock);
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
      return acquire(lock -> lock.tryLock(time, unit));
    }

    private <E extends Exception> boolean acquire(Acquisition<E> acquisition) throws E {
      used.merge(
          name,
          new Used(client.javaLock(name, ttl), 1),
          (old, fresh) -> new Used(old.lock(), old.uses() + 1));
      boolean isAcquired = false;
      try {
        isAcquired = acquisition.acquire(inUse(name));
        return isAcquired;
      } finally {
        if (!isAcquired) {
          endUse();
        }
      }
    }

    @Override
    public void unlock() {
      FencedLock lock = inUse(name);
      // This throws for another thread's lock, but not for a lost one, whose use ends.
      var unused = lock.fencingToken();
      try {
        lock.unlock();
      } finally {
        endUse();
      }
    }

    private void endUse() {
      used.computeIfPresent(
          name, (key, old) -> old.uses() == 1 ? null : new Used(old.lock(), old.uses() - 1));
    }

    @Override
    public Condition newCondition() {
      throw new UnsupportedOperationException("a lock of the cluster has no conditions");
    }
  }
}

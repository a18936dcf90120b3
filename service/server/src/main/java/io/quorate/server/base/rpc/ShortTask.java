package io.quorate.server.base.rpc;

/// A task that is often too short for another thread.
public interface ShortTask extends Runnable {
  /// Whether it takes less time than to hand it to another thread. To be asked just before it runs.
  boolean isShort();
}

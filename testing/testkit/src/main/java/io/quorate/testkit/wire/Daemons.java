package io.quorate.testkit.wire;

/// Threads that do not keep a JVM alive whose tests forget to close something. Applications that
/// run their tests on Java 17 have no virtual ones.
public final class Daemons {
  private Daemons() {}

  public static Thread start(Runnable task) {
    Thread thread = unstarted(task);
    thread.start();
    return thread;
  }

  static Thread unstarted(Runnable task) {
    Thread thread = new Thread(task, "testkit");
    thread.setDaemon(true);
    return thread;
  }
}

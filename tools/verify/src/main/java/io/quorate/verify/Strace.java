package io.quorate.verify;

import io.quorate.bytes.system.Child;
import io.quorate.verify.agent.MachineFault;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Lets the syncs of any process take long or fail, with the tool of this name.
final class Strace {
  private static final String SYNCS = "fsync,fdatasync,msync";
  private static final int DELAY_MICROS = 400_000;
  private static final int ATTACH_MILLIS = 500;

  private final Map<Long, Process> tracers = new HashMap<>();

  /// Whether the tool is installed, and this user may trace other processes.
  static boolean isAvailable() {
    return Availability.KNOWN;
  }

  /// Finding out takes a moment.
  private static final class Availability {
    static final boolean KNOWN = canTrace();
  }

  private static boolean canTrace() {
    Optional<Process> other = Optional.empty();
    try {
      other = Optional.of(Child.of("sleep", "10").start());
      Process tracer = trace(other.get().pid(), "delay_enter=1");
      boolean isAttached = !tracer.waitFor(ATTACH_MILLIS, TimeUnit.MILLISECONDS);
      tracer.destroy();
      return isAttached;
    } catch (IOException _) {
      return false;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      other.ifPresent(Process::destroy);
    }
  }

  private static Process trace(long pid, String change) throws IOException {
    String command =
        "strace -f -qq -o /dev/null -e trace=%s -e inject=%s:%s -p %d"
            .formatted(SYNCS, SYNCS, change, pid);
    return Child.of(command.split(" ", -1)).outputTo(Redirect.DISCARD).start();
  }

  /// Lets a fault happen to a process until the next call.
  void cause(long pid, MachineFault fault) {
    Optional.ofNullable(tracers.remove(pid)).ifPresent(Process::destroy);
    try {
      switch (fault) {
        case NONE -> {}
        case SLOW_SYNCS -> tracers.put(pid, trace(pid, "delay_enter=" + DELAY_MICROS));
        case FAILED_SYNCS -> tracers.put(pid, trace(pid, "error=EIO"));
        case LOST_SYNCS, FULL_DISK, WRONG_TIME, POWER_LOSS ->
            throw new IllegalArgumentException(fault + " needs the agent");
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start strace", e);
    }
  }
}

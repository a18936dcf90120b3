package io.quorate.cli;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/// A standard stream of this process, and what Java does not tell about it.
public enum StandardStream {
  INPUT(0),
  OUTPUT(1);

  /// POLLERR and POLLHUP: the other end is closed.
  private static final int CLOSED = 0x08 | 0x10;

  /// Fields of `struct pollfd`: an int, and two shorts of which the second is the result.
  private static final long SIZE = 8;

  private static final long RESULT = 6;

  private final int descriptor;

  StandardStream(int descriptor) {
    this.descriptor = descriptor;
  }

  /// Whether a terminal shows what is written, or sends what is typed.
  public boolean isTerminal() {
    MethodHandle isatty =
        CLibrary.function(
            "isatty", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
    try {
      return (int) isatty.invokeExact(descriptor) == 1;
    } catch (Throwable e) {
      throw new IllegalStateException("cannot examine a standard stream", e);
    }
  }

  /// Whether the process at the other end of the pipe has ended, as `grep -m1` does after its first
  /// match. A write would fail, too, but a command may have nothing to write for hours.
  public boolean isAbandoned() {
    MethodHandle poll =
        CLibrary.function(
            "poll",
            FunctionDescriptor.of(
                ValueLayout.JAVA_INT,
                ValueLayout.ADDRESS,
                ValueLayout.JAVA_LONG,
                ValueLayout.JAVA_INT));
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment request = arena.allocate(SIZE, Integer.BYTES);
      request.set(ValueLayout.JAVA_INT, 0, descriptor);
      int ready = (int) poll.invokeExact(request, 1L, 0);
      return ready > 0 && (request.get(ValueLayout.JAVA_SHORT, RESULT) & CLOSED) != 0;
    } catch (Throwable e) {
      throw new IllegalStateException("cannot poll a standard stream", e);
    }
  }
}

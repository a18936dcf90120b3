package io.quorate.cli;

import io.quorate.bytes.ControlCharacters;
import java.io.PrintWriter;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.List;
import java.util.stream.Collectors;

/// The terminal of standard output, for a command that redraws all of it. No mode of the terminal
/// outlasts a frame, so the command may be killed between frames.
public final class TerminalScreen {
  private static final int DEFAULT_HEIGHT = 24;
  private static final long TIOCGWINSZ =
      System.getProperty("os.name", "").equals("Linux") ? 0x5413 : 0x40087468;

  private static final String HOME_WITHOUT_WRAP = "\033[H\033[?7l";
  private static final String ERASE_LINE = "\033[K";
  private static final String ERASE_REST_AND_WRAP = "\033[J\033[?7h";

  private final PrintWriter out;

  TerminalScreen(PrintWriter out) {
    this.out = out;
  }

  /// The number of lines that fit above the cursor's line.
  public int height() {
    MethodHandle ioctl =
        CLibrary.function(
            "ioctl",
            FunctionDescriptor.of(
                ValueLayout.JAVA_INT,
                ValueLayout.JAVA_INT,
                ValueLayout.JAVA_LONG,
                ValueLayout.ADDRESS),
            Linker.Option.firstVariadicArg(2));
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment size = arena.allocate(ValueLayout.JAVA_SHORT, 4);
      int result = (int) ioctl.invokeExact(1, TIOCGWINSZ, size);
      int rows = size.get(ValueLayout.JAVA_SHORT, 0);
      return (result == 0 && rows > 1 ? rows : DEFAULT_HEIGHT) - 1;
    } catch (Throwable e) {
      throw new IllegalStateException("cannot read the size of the terminal", e);
    }
  }

  /// Replaces the content of the screen. Text beyond its edges is cut off.
  public void draw(List<String> lines) {
    out.print(
        lines.stream()
            .limit(height())
            .map(line -> ERASE_LINE + ControlCharacters.escape(line) + "\n")
            .collect(Collectors.joining("", HOME_WITHOUT_WRAP, ERASE_REST_AND_WRAP)));
    out.flush();
  }
}

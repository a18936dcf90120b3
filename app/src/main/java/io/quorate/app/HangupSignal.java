package io.quorate.app;

import io.quorate.cli.CLibrary;
import io.quorate.server.flags.AuditOptions;
import io.quorate.server.flags.LogOptions;
import io.quorate.server.flags.LogOutput;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.reflect.Proxy;
import java.util.stream.Stream;

/// SIGHUP, for which a service opens its log files again. Tools such as logrotate send it after
/// they have renamed the files. By default, the JVM ends.
final class HangupSignal {
  private static final int SIGHUP = 1;
  private static final MemorySegment SIG_DFL = MemorySegment.NULL;

  private HangupSignal() {}

  /// A service that logs only to a terminal still ends with that terminal, for which the signal is
  /// named.
  static void reopenLogFiles(LogOptions options) {
    boolean hasFiles =
        Stream.concat(
                options.outputs().stream(), options.audit().map(AuditOptions::output).stream())
            .anyMatch(LogOutput.AppendTo.class::isInstance);
    if (hasFiles || !Boolean.getBoolean("quorate.terminal")) {
      boolean isIgnored = handle(LogbackSetup::reopenFiles);
      if (isIgnored && hasFiles) {
        stopIgnoring();
        var _ = handle(LogbackSetup::reopenFiles);
      }
    }
  }

  /// The compiler warns of each use of this class, and nothing suppresses that, so its name is
  /// text. The JDK documents and exports it, for lack of an alternative.
  ///
  /// @return whether the process ignores the signal, as after `nohup`; the JVM does not change that
  private static boolean handle(Runnable action) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      Object onSignal =
          Proxy.newProxyInstance(
              handler.getClassLoader(),
              new Class<?>[] {handler},
              (_, _, _) -> {
                action.run();
                return null;
              });
      Object former =
          signal
              .getMethod("handle", signal, handler)
              .invoke(null, signal.getConstructor(String.class).newInstance("HUP"), onSignal);
      return handler.getField("SIG_IGN").get(null).equals(former);
    } catch (ReflectiveOperationException _) {
      // Windows has no such signal, and with -Xrs the JVM leaves signals alone.
      return false;
    }
  }

  private static void stopIgnoring() {
    MethodHandle signal =
        CLibrary.function(
            "signal",
            FunctionDescriptor.of(ValueLayout.ADDRESS, ValueLayout.JAVA_INT, ValueLayout.ADDRESS));
    try {
      var _ = (MemorySegment) signal.invokeExact(SIGHUP, SIG_DFL);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot receive SIGHUP", e);
    }
  }
}

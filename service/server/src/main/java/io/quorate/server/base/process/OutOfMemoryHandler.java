package io.quorate.server.base.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends the process when it runs out of memory: immediately, with a log line that says how to fix
/// it.
///
/// Any thread may meet the error at any point, and some libraries catch it and continue. A clean
/// shutdown is therefore impossible. It is not needed either, because acknowledged writes are on
/// disk.
public final class OutOfMemoryHandler {
  private static final Logger LOG = LoggerFactory.getLogger(OutOfMemoryHandler.class);

  private static final int FAILED = 1;

  /// Released to have memory for the log line.
  @SuppressWarnings("UnusedVariable") // it only occupies memory
  private static byte @Nullable [] reserve = new byte[1 << 20];

  /// For the case that other threads take the reserve first. Writing it needs no heap.
  private static final byte[] LAST_LINE =
      (message("Java heap space", Runtime.getRuntime().maxMemory()) + "\n").getBytes(UTF_8);

  private static final FileOutputStream STANDARD_ERROR = new FileOutputStream(FileDescriptor.err);

  /// Writes [#LAST_LINE] when it is unparked, because standard error may block for ever. It is
  /// started in advance, while there is memory.
  private static final Thread LAST_LINE_WRITER =
      Thread.ofPlatform().name("last-line").daemon().unstarted(OutOfMemoryHandler::writeLastLine);

  private static final long LAST_LINE_MILLIS = 2000;

  private static volatile boolean needsLastLine;

  private OutOfMemoryHandler() {}

  /// Starts a thread that also ends the process when it spends nearly all its time on garbage
  /// collection. The thread needs very little memory: if even that is not available, no other
  /// thread can continue either.
  public static void watchHeap() {
    LAST_LINE_WRITER.start();
    Thread.ofPlatform().name("memory").daemon(true).start(OutOfMemoryHandler::monitorHeap);
  }

  private static void monitorHeap() {
    try {
      new HeapMonitor().run();
      end(new OutOfMemoryError("the heap is nearly full"));
    } catch (OutOfMemoryError e) {
      end(e);
    } catch (InterruptedException _) {
      // this thread is never interrupted
    }
  }

  /// Ends the process if `thrown` is an [OutOfMemoryError] or was caused by one.
  public static void endIfCauseOf(@Nullable Throwable thrown) {
    for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
      if (cause instanceof OutOfMemoryError) {
        end(cause);
      }
    }
  }

  /// Allocates nothing before the reserve is released. Other threads with the same error wait here
  /// until the process ends.
  private static synchronized void end(Throwable error) {
    try {
      reserve = null;
      LOG.error(message(String.valueOf(error.getMessage()), Runtime.getRuntime().maxMemory()));
      if (!LogQueue.flushAll()) { // an output stalls, or its thread is out of memory, too
        awaitLastLine();
      }
    } catch (Error _) { // out of memory again, perhaps while a class is initialized
      awaitLastLine();
    } finally {
      Runtime.getRuntime().halt(FAILED);
    }
  }

  private static void awaitLastLine() {
    needsLastLine = true;
    LockSupport.unpark(LAST_LINE_WRITER);
    try {
      LAST_LINE_WRITER.join(LAST_LINE_MILLIS);
    } catch (InterruptedException _) {
      // only the exit code is left
    }
  }

  private static void writeLastLine() {
    while (!needsLastLine) {
      LockSupport.park();
    }
    try {
      STANDARD_ERROR.write(LAST_LINE);
    } catch (IOException _) {
      // only the exit code is left
    }
  }

  /// Suggests twice the heap size, which is always enough to load the data that this heap held.
  static String message(String reason, long heapBytes) {
    long heapMebibytes = heapBytes >> 20;
    return reason.contains("thread")
        ? "stopping the server, which is out of memory: " + reason
        : "stopping the server, because a heap of "
            + heapMebibytes
            + " MiB is too small for its data ("
            + reason
            + "); start it with QUORATE_MEMORY="
            + Math.ceilDiv(ServerLimits.memoryForHeap(2 * heapBytes), 1 << 20)
            + "m, and without a heap size in QUORATE_JAVA_OPTS";
  }
}

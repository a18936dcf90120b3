package io.quorate.server.base.process;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks Linux to back the heap and the compiled code of a busy server with huge pages, which saves
/// TLB misses.
///
/// The JVM's option `UseTransparentHugePages` would also round up each table of the collector and
/// each piece of the heap to 2 MiB. This class only collapses pages that lie wholly in committed
/// memory. The advice changes no contents, so it is harmless if a mapping has changed meanwhile.
/// Kernels before 6.1 reject it.
public final class HugePages {
  private static final Logger LOG = LoggerFactory.getLogger(HugePages.class);

  private static final String PROPERTY = "quorate.hugePages";
  private static final int MADV_COLLAPSE = 25;
  private static final long PAGE_BYTES = 2 << 20;

  /// The JVM places a heap with compressed references below this address. A larger heap keeps its
  /// small pages.
  private static final long HEAP_END = 32L << 30;

  /// The heap shrinks and grows, which splits huge pages again.
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /// In the first seconds under load, the JIT compilers need the processors more.
  private static final int WARM_UP_INTERVALS = 2;

  /// @param end the first address after the range
  record Range(long start, long end) {}

  private HugePages() {}

  /// Starts the thread, if the launcher has asked for it.
  public static void startIfRequested() {
    if (Boolean.getBoolean(PROPERTY)) {
      Thread.ofPlatform().name("huge-pages").daemon(true).start(HugePages::run);
    }
  }

  private static void run() {
    try {
      for (int i = 0; i < WARM_UP_INTERVALS; i++) {
        awaitLoad();
      }
      MethodHandle madvise = madvise();
      while (true) {
        awaitLoad();
        for (Range range : ownRanges()) {
          // After a failure the pages stay small until the next attempt.
          int _ = (int) madvise.invokeExact(range.start, range.end - range.start, MADV_COLLAPSE);
        }
      }
    } catch (Error e) {
      throw e;
    } catch (Throwable e) {
      LOG.info("the server continues without huge pages: {}", e.toString());
    }
  }

  /// Returns after an interval with a garbage collection.
  private static void awaitLoad() throws InterruptedException {
    long before = collections();
    do {
      Thread.sleep(INTERVAL);
    } while (collections() == before);
  }

  private static long collections() {
    return ManagementFactory.getGarbageCollectorMXBeans().stream()
        .mapToLong(GarbageCollectorMXBean::getCollectionCount)
        .sum();
  }

  private static List<Range> ownRanges() {
    try {
      return ranges(Files.readAllLines(Path.of("/proc/self/maps"), ISO_8859_1));
    } catch (IOException _) {
      return List.of(); // for example while all file descriptors are in use
    }
  }

  /// The whole huge pages in the committed parts of the heap and of the code cache.
  ///
  /// @param maps lines of `/proc/PID/maps`: addresses, permissions, offset, device, inode and name
  static List<Range> ranges(List<String> maps) {
    List<Range> ranges = new ArrayList<>();
    for (String line : maps) {
      if (line.stripTrailing().endsWith(" 00:00 0")) { // anonymous memory
        int dash = line.indexOf('-');
        long start = Long.parseUnsignedLong(line, 0, dash, 16);
        long end = Long.parseUnsignedLong(line, dash + 1, line.indexOf(' '), 16);
        boolean isHeap = end <= HEAP_END && line.contains(" rw-p ");
        Range pages =
            new Range(Math.ceilDiv(start, PAGE_BYTES) * PAGE_BYTES, end - end % PAGE_BYTES);
        if ((isHeap || line.contains(" rwxp ")) && pages.start < pages.end) {
          ranges.add(pages);
        }
      }
    }
    return ranges;
  }

  @SuppressWarnings("restricted") // the launcher enables native access
  private static MethodHandle madvise() {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow("madvise"),
        FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));
  }
}

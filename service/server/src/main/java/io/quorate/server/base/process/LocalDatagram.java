package io.quorate.server.base.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;

/// Sends datagrams to local sockets (`AF_UNIX`) of Linux.
///
/// The JDK has no such sockets, so this class calls the C library. Netty has them, but only where
/// it can unpack and load its native library, which a `/tmp` mounted with `noexec` prevents.
final class LocalDatagram {
  // <sys/socket.h> and <sys/un.h>
  private static final int AF_UNIX = 1;
  private static final int SOCK_DGRAM = 2;
  private static final int SOCK_CLOEXEC = 0x80000;
  private static final int MSG_NOSIGNAL = 0x4000;
  private static final int PATH_BYTES_MAX = 108;

  private static final MemoryLayout TEXT = MemoryLayout.sequenceLayout(1 << 10, JAVA_BYTE);

  private static final Linker.Option ERRNO = Linker.Option.captureCallState("errno");

  private LocalDatagram() {}

  /// Blocks while the queue of the socket is full.
  ///
  /// @param name a path, or `@` and an abstract name
  ///
  /// @throws IOException if nobody receives at this address
  static void send(String name, String text) throws IOException {
    byte[] path = name.getBytes(StandardCharsets.UTF_8);
    if (!name.matches("[/@].+") || path.length > PATH_BYTES_MAX) {
      throw new IOException("not the address of a local socket");
    }
    if (path[0] == '@') {
      path[0] = 0;
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment address = arena.allocate(JAVA_SHORT.byteSize() + path.length, 2);
      address.set(JAVA_SHORT, 0, (short) AF_UNIX);
      MemorySegment.copy(path, 0, address, JAVA_BYTE, JAVA_SHORT.byteSize(), path.length);
      send(address, arena.allocateFrom(JAVA_BYTE, text.getBytes(StandardCharsets.UTF_8)), arena);
    }
  }

  private static void send(MemorySegment address, MemorySegment text, Arena arena)
      throws IOException {
    MethodHandle socket = function("socket", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT);
    MethodHandle sendTo =
        function("sendto", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT);
    MethodHandle close = function("close", JAVA_INT, JAVA_INT);
    MemorySegment error = arena.allocate(Linker.Option.captureStateLayout());
    try {
      int descriptor = (int) socket.invokeExact(error, AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
      check(descriptor, error);
      try {
        int addressBytes = (int) address.byteSize();
        check(
            (long)
                sendTo.invokeExact(
                    error, descriptor, text, text.byteSize(), MSG_NOSIGNAL, address, addressBytes),
            error);
      } finally {
        int _ = (int) close.invokeExact(error, descriptor);
      }
    } catch (IOException | RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new AssertionError("functions of C throw nothing", e);
    }
  }

  @SuppressWarnings("restricted") // strerror returns a string that ends with a zero
  private static void check(long result, MemorySegment error) throws Throwable {
    if (result < 0) {
      MethodHandle text = function("strerror", ADDRESS.withTargetLayout(TEXT), JAVA_INT);
      int number = error.get(JAVA_INT, 0);
      throw new IOException(((MemorySegment) text.invokeExact(error, number)).getString(0));
    }
  }

  @SuppressWarnings("restricted") // the launcher enables native access
  private static MethodHandle function(
      String name, MemoryLayout result, MemoryLayout... parameters) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(result, parameters), ERRNO);
  }
}

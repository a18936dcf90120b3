package io.quorate.bench.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// A page of numbers that Linux has for each process, such as `/proc/PID/status`.
record ProcessNumbers(String text) {
  private static final String KIB = " kB";

  /// Empty on systems without this page.
  ///
  /// @param page such as `status` or `io`
  static Optional<ProcessNumbers> of(long pid, String page) {
    try {
      return Optional.of(
          new ProcessNumbers(Files.readString(Path.of("/proc", Long.toString(pid), page))));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The value of a field that is a number of bytes or KiB.
  OptionalLong bytes(String field) {
    return text.lines()
        .filter(line -> line.startsWith(field + ":"))
        .map(line -> line.substring(field.length() + 1).strip())
        .mapToLong(value ->
            value.endsWith(KIB)
                ? Long.parseLong(value.substring(0, value.length() - KIB.length())) << 10
                : Long.parseLong(value))
        .findFirst();
  }

  /// At most what the process has written to disks since an earlier `io` page: the smaller one of
  /// two numbers that are both too large.
  ///
  /// - `write_bytes` counts whole folios of the page cache. If those are large, a write of 16 KiB
  ///   to a preallocated file can count as 1 MiB. Some kernels do not have this number.
  /// - `wchar` also counts most writes to sockets.
  OptionalLong writtenSince(ProcessNumbers earlier) {
    return Stream.of("write_bytes", "wchar")
        .filter(field -> bytes(field).isPresent() && earlier.bytes(field).isPresent())
        .mapToLong(field -> bytes(field).getAsLong() - earlier.bytes(field).getAsLong())
        .min();
  }
}

package io.quorate.archive.store;

import io.quorate.bytes.Bytes;
import java.io.IOException;

/// Reads parts of objects. Thread-safe.
public interface ObjectReader {
  /// Returns fewer bytes only if the object ends before.
  ///
  /// @param length above 0
  /// @throws java.nio.file.NoSuchFileException if there is no such object
  Bytes read(String name, long offset, int length) throws IOException;
}

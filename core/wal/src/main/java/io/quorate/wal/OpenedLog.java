package io.quorate.wal;

import java.util.Optional;

/// An opened log.
///
/// @param wal the log, ready for appending
/// @param cut the incomplete last batch that was removed, if there was one. It had not been
///   acknowledged. The caller should log it.
public record OpenedLog(Wal wal, Optional<TruncatedTail> cut) {
  /// The bytes that were removed from the end of the log.
  ///
  /// @param file the path of the file
  /// @param offset the new end of the log, in bytes
  /// @param bytes how many bytes after it were set to zero
  /// @param reason why this was an incomplete batch and not damage
  public record TruncatedTail(String file, long offset, long bytes, String reason) {
    @Override
    public String toString() {
      return "%s: cut %d bytes at byte %d: %s".formatted(file, bytes, offset, reason);
    }
  }
}

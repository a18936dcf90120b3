package io.quorate.protocol.scenario;

/// An entry of a server's log, for display.
///
/// @param index its place in the log
/// @param term a term, or a ballot such as `3.1`
public record LogEntry(long index, String term, String value, Held held) {
  /// How certain the entry is.
  public enum Held {
    /// The server has it in memory only.
    VOLATILE,
    /// It is on the server's disk, and may still be replaced.
    DURABLE,
    /// It is on the server's disk and decided, and the server knows that.
    COMMITTED
  }
}

package io.quorate.protocol;

/// Identifies a request, so that the sender recognises its command in the log. The origin is unique
/// for each run of each process, and sequence numbers are not reused within it.
public record RequestId(long origin, long sequence) {
  /// For entries that a leader appends without a request.
  public static final RequestId NONE = new RequestId(0, 0);

  @Override
  public String toString() {
    return Long.toHexString(origin) + ":" + sequence;
  }
}

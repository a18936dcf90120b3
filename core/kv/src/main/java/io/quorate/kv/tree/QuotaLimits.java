package io.quorate.kv.tree;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;

/// The limits of a quota. [#NONE] stands for one that is not set.
///
/// @param nodes soft limit for the number of nodes: only reported
/// @param bytes soft limit for the length of their data
/// @param nodesHard hard limit for the number of nodes: a request that exceeds it is refused
/// @param bytesHard hard limit for the length of their data
public record QuotaLimits(long nodes, long bytes, long nodesHard, long bytesHard) {
  /// There is no limit.
  public static final long NONE = -1;

  private static final int DIGITS_MAX = 18;

  /// Reads the form of ZooKeeper's command line, such as
  /// `count=5,bytes=-1=;byteHardLimit=-1;countHardLimit=9`. What cannot be read is no limit.
  static QuotaLimits parse(String text) {
    return new QuotaLimits(
        limit("count=", text),
        limit("bytes=", text),
        limit("countHardLimit=", text),
        limit("byteHardLimit=", text));
  }

  private static long limit(String name, String text) {
    int found = text.indexOf(name);
    int start = found + name.length();
    int end = start;
    while (end < text.length() && text.charAt(end) >= '0' && text.charAt(end) <= '9') {
      end++;
    }
    return found >= 0 && end > start && end - start <= DIGITS_MAX
        ? Long.parseLong(text.substring(start, end))
        : NONE;
  }

  /// Whether a change would exceed a hard limit. One that changes neither number is always allowed.
  ///
  /// @param nodesMore how many there would be more
  /// @param bytesMore by how much the data would grow
  boolean forbid(QuotaUsage usage, int nodesMore, long bytesMore) {
    return (nodesMore != 0 && isAbove(usage.nodes() + nodesMore, nodesHard))
        || (bytesMore != 0 && isAbove(usage.bytes() + bytesMore, bytesHard));
  }

  /// Whether more is used than a soft limit allows.
  public boolean isExceededBy(QuotaUsage usage) {
    return isAbove(usage.nodes(), nodes) || isAbove(usage.bytes(), bytes);
  }

  private static boolean isAbove(long number, long limit) {
    return limit != NONE && number > limit;
  }

  Bytes encode() {
    return new Encoder().u64(nodes).u64(bytes).u64(nodesHard).u64(bytesHard).toBytes();
  }

  static QuotaLimits decode(Bytes encoded) {
    Decoder<IllegalStateException> in = Decoder.of(encoded, IllegalStateException::new);
    return new QuotaLimits(in.u64(), in.u64(), in.u64(), in.u64());
  }
}

package io.quorate.kv;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;

/// The count and an order-independent digest of some versions of keys. A copy of a keyspace is read
/// from the log of changes, and is complete if it has the digest that the tree of keys gives.
///
/// A version counts with its key, its revision, its length, and whether it is a deletion. The tree
/// has no values; checksums protect those. Backups and archives store digests, so the formula must
/// not change.
public record KeyDigest(long versions, long sum) {
  /// Adds up versions in constant memory.
  public static final class Builder {
    private long versions;
    private long sum;

    public Builder() {}

    public void add(KeyValue version) {
      add(
          version.key(),
          version.modRevision(),
          version.key().length() + version.value().length(),
          version.isDeletion());
    }

    /// @param length of key and value together
    public void add(Bytes key, long revision, int length, boolean isDeletion) {
      versions++;
      sum += mix(mix(mix(key.crc32c()) + revision) + (isDeletion ? -length : length));
    }

    private static long mix(long number) {
      long mixed = (number ^ (number >>> 32)) * 0x9E3779B97F4A7C15L;
      return mixed ^ (mixed >>> 29);
    }

    public KeyDigest build() {
      return new KeyDigest(versions, sum);
    }
  }

  /// Whether a copy without a digest may lack keys. Releases 0.2 to 0.6 could leave out a part of
  /// the log that began above revision 2^31.
  public static boolean isNeededAt(long revision) {
    return revision > 1L << 31;
  }

  public Encoder writeTo(Encoder out) {
    return out.varint(versions).u64(sum);
  }

  public static <E extends Exception> KeyDigest read(Decoder<E> in) throws E {
    return new KeyDigest(in.varint(), in.u64());
  }

  @Override
  public String toString() {
    return "%d versions of keys with digest %016x".formatted(versions, sum);
  }
}

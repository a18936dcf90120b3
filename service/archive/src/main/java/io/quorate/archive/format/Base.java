package io.quorate.archive.format;

import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.kv.KeyDigest;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An object with the last version of each key of a keyspace at one revision, in the order in which
/// they were written.
///
/// @param length of the object
/// @param scannedBytes what a server has read for it, obsolete versions included
/// @param keyId of the key with which it is encrypted
/// @param digest as the tree of keys has given it; empty if a release before 0.7 was involved
public record Base(
    Name name,
    long revision,
    long length,
    long scannedBytes,
    int keyId,
    Optional<KeyDigest> digest) {
  /// @param point the number of the point that was being made when the base was begun
  /// @param nonce a random number
  public record Name(long group, long point, long nonce) {
    private static final Pattern FORM = Pattern.compile("([0-9a-f]{16})-(\\d{12})-([0-9a-f]{16})");

    public static Optional<Name> parse(String text) {
      return Optional.of(FORM.matcher(text))
          .filter(Matcher::matches)
          .map(parts ->
              new Name(
                  Long.parseUnsignedLong(parts.group(1), 16),
                  Long.parseLong(parts.group(2)),
                  Long.parseUnsignedLong(parts.group(3), 16)));
    }

    @Override
    public String toString() {
      return "%016x-%012d-%016x".formatted(group, point, nonce);
    }
  }

  /// Whether it [may lack keys][KeyDigest#isNeededAt].
  public boolean isDoubtful() {
    return digest.isEmpty() && KeyDigest.isNeededAt(revision);
  }

  void writeTo(Encoder out, Encoder appendix) {
    out.varint(name.point).u64(name.nonce).varint(revision).varint(length);
    out.varint(scannedBytes).u32(keyId);
    appendix.flag(digest.isPresent());
    digest.ifPresent(present -> present.writeTo(appendix));
  }

  static Base read(long group, Decoder<IOException> in, Decoder<IOException> appendix)
      throws IOException {
    return new Base(
        new Name(group, in.varint(), in.u64()),
        in.varint(),
        in.varint(),
        in.varint(),
        in.u32(),
        !appendix.atEnd() && appendix.flag()
            ? Optional.of(KeyDigest.read(appendix))
            : Optional.empty());
  }
}

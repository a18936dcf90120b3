package io.quorate.migrate.etcd;

import io.quorate.bytes.Bytes;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// How far a copy has come whose revisions differ from those of the source. The target stores it as
/// a key, in the same txn as the changes that it describes. So the copy can continue after any
/// interruption.
///
/// @param source the id of the source's cluster
/// @param revision the target has all keys as they were at this revision of the source
/// @param next if present, only the keys before this one are copied
record Marker(long source, long revision, Optional<Bytes> next) {
  static final Bytes KEY = Bytes.utf8("quorate-migration");

  private static final Pattern TEXT =
      Pattern.compile("source=([0-9a-f]+) revision=(\\d+)( next=([\\w+/=]+))?");

  Bytes encode() {
    String text = "source=%x revision=%d".formatted(source, revision);
    return Bytes.utf8(
        next.map(key -> text + " next=" + Base64.getEncoder().encodeToString(key.toArray()))
            .orElse(text));
  }

  /// @throws MigrationException if the key contains something else
  static Marker decode(Bytes value) {
    Matcher text = TEXT.matcher(value.toUtf8());
    if (!text.matches()) {
      throw new MigrationException(
          "the target's key '%s' is not from a migration: delete it".formatted(KEY.toUtf8()));
    }
    return new Marker(
        Long.parseUnsignedLong(text.group(1), 16),
        Long.parseLong(text.group(2)),
        Optional.ofNullable(text.group(4)).map(key -> Bytes.wrap(Base64.getDecoder().decode(key))));
  }
}

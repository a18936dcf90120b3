package io.quorate.cli.keys;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorate.cli.BinaryText;
import io.quorate.client.Found;
import io.quorate.client.KeyValue;
import io.quorate.client.ReadOptions.Content;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The keys of a range, for `--json`.
///
/// @param revision of the keyspace, at the member that answered
/// @param count how many keys the range has, whatever the limit
record KeyReport(long revision, long count, List<Key> keys) {
  KeyReport {
    keys = List.copyOf(keys);
  }

  /// Fields with null are absent.
  ///
  /// @param keyBase64 the exact key if it is not text
  /// @param valueBase64 the exact value if it is not text
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Key(
      String key,
      @Nullable String keyBase64,
      @Nullable String value,
      @Nullable String valueBase64,
      long createRevision,
      long modRevision,
      long version) {
    static Key of(KeyValue found, Content content) {
      boolean valued = content == Content.KEYS_AND_VALUES;
      return new Key(
          found.key().toUtf8(),
          BinaryText.base64(found.key()),
          valued ? found.value().toUtf8() : null,
          valued ? BinaryText.base64(found.value()) : null,
          found.createRevision(),
          found.modRevision(),
          found.version());
    }
  }

  static KeyReport of(Found found, Content content) {
    return new KeyReport(
        found.revision(),
        found.count(),
        found.keyValues().stream().map(each -> Key.of(each, content)).toList());
  }
}

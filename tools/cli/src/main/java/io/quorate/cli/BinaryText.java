package io.quorate.cli;

import io.quorate.bytes.Bytes;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keys and values in JSON. A field `value` has the value as text, in which bytes that are not
/// UTF-8 are replaced. Only if there are such bytes, a field `valueBase64` has the exact value.
public final class BinaryText {
  private BinaryText() {}

  /// @return the bytes in Base64, or null if they are text
  public static @Nullable String base64(Bytes bytes) {
    return isText(bytes) ? null : encode(bytes);
  }

  /// @return all of them in Base64, or null if all are text
  public static @Nullable List<String> base64(List<Bytes> several) {
    return several.stream().allMatch(BinaryText::isText)
        ? null
        : several.stream().map(BinaryText::encode).toList();
  }

  private static boolean isText(Bytes bytes) {
    return Bytes.utf8(bytes.toUtf8()).equals(bytes);
  }

  private static String encode(Bytes bytes) {
    return Base64.getEncoder().encodeToString(bytes.toArray());
  }
}

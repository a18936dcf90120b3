package io.quorate.bytes;

/// Texts in JSON that is written without a library.
public final class JsonText {
  private JsonText() {}

  /// The text as a string of JSON, in quotation marks.
  public static String quote(String text) {
    return '"' + ControlCharacters.escape(text.replace("\\", "\\\\").replace("\"", "\\\"")) + '"';
  }
}

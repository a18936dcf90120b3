package io.quorate.server.port.http;

import io.netty.buffer.ByteBuf;

/// Finds the ends of JSON objects in a text that arrives in parts. It does not check the text.
final class JsonObjects {
  /// The number of bytes that were examined, and of those up to the end of the last object.
  private int examined;

  private int complete;

  private int depth;
  private boolean isInString;
  private boolean isEscaped;

  /// The length of all complete objects.
  ///
  /// @param text begins with what earlier calls have seen and [#remove] has not removed
  int complete(ByteBuf text) {
    for (; examined < text.readableBytes(); examined++) {
      int letter = text.getByte(text.readerIndex() + examined);
      if (isEscaped) {
        isEscaped = false;
      } else if (isInString) {
        isEscaped = letter == '\\';
        isInString = letter != '"';
      } else if (letter == '"') {
        isInString = true;
      } else if (letter == '{') {
        depth++;
      } else if (letter == '}' && --depth == 0) {
        complete = examined + 1;
      }
    }
    return complete;
  }

  /// The complete objects were removed from the text.
  void remove() {
    examined -= complete;
    complete = 0;
  }
}

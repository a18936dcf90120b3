package io.quorate.server.service.usage;

import io.quorate.api.usage.UsageRequest;
import io.quorate.bytes.Bytes;

/// A valid [UsageRequest], with its defaults filled in.
public record UsageQuery(Bytes prefix, int depth, int limit, byte separator) {
  public static final int DEFAULT_DEPTH = 2;
  public static final int DEPTH_MAX = 16;
  public static final int DEFAULT_LIMIT = 10;
  public static final int LIMIT_MAX = 1000;

  /// @throws IllegalArgumentException with a message that begins with the invalid field
  public static UsageQuery of(UsageRequest request) {
    if (request.getSeparator().size() > 1) {
      throw new IllegalArgumentException("separator must be one byte");
    }
    return new UsageQuery(
        Bytes.wrap(request.getPrefix().toByteArray()),
        number("depth", request.getDepth(), DEFAULT_DEPTH, DEPTH_MAX),
        number("limit", request.getLimit(), DEFAULT_LIMIT, LIMIT_MAX),
        request.getSeparator().isEmpty() ? (byte) '/' : request.getSeparator().byteAt(0));
  }

  private static int number(String field, int unsigned, int defaultValue, int max) {
    if (Integer.toUnsignedLong(unsigned) > max) {
      throw new IllegalArgumentException(
          "%s %s is too large: the maximum is %d"
              .formatted(field, Integer.toUnsignedString(unsigned), max));
    }
    return unsigned == 0 ? defaultValue : unsigned;
  }

  /// The length of a key's prefix at the next level, or -1 if the key ends at that level. A
  /// separator at the start of a level does not end it, so the first level of `/a/b` is `/a/`.
  int endOfLevel(Bytes key, int parentLength) {
    for (int at = parentLength + 1; at < key.length(); at++) {
      if (key.at(at) == separator) {
        return at + 1;
      }
    }
    return -1;
  }
}

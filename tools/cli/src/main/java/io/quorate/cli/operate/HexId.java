package io.quorate.cli.operate;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Parses the ID of a lease as commands print it: in hexadecimal digits.
public final class HexId implements ITypeConverter<Long> {

  @Override
  public Long convert(String text) {
    try {
      return Long.parseUnsignedLong(text, 16);
    } catch (NumberFormatException _) {
      throw new TypeConversionException(
          "'%s' is not an ID such as 8e9e05c52164694d".formatted(text));
    }
  }
}

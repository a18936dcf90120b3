package io.quorate.app.extreme;

import static io.quorate.app.extreme.Draws.joined;
import static io.quorate.app.extreme.Draws.repeated;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.ByteArrayOutputStream;
import java.util.Base64;
import java.util.List;

/// Writes messages piece by piece, also those that no library would write.
enum Encoding {
  PROTOBUF {
    @Override
    byte[] number(FieldDescriptor field, long value) {
      return varint(value);
    }

    @Override
    byte[] content(FieldDescriptor field, byte[] bytes) {
      return delimited(bytes);
    }

    @Override
    byte[] object(List<byte[]> members) {
      return delimited(request(members));
    }

    @Override
    byte[] request(List<byte[]> members) {
      return joined(members.toArray(byte[][]::new));
    }

    @Override
    byte[] member(FieldDescriptor field, List<byte[]> values) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      byte[] tag = tag(field.getNumber(), field.getLiteType().getWireType());
      boolean isPacked = field.isPacked() && values.size() % 2 == 0;
      for (byte[] value : values) {
        out.writeBytes(isPacked ? value : joined(tag, value));
      }
      return isPacked
          ? joined(tag(field.getNumber(), DELIMITED), delimited(out.toByteArray()))
          : out.toByteArray();
    }

    @Override
    byte[] manyUnknown(int length) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      for (int number = UNKNOWN; out.size() < length; number++) {
        out.writeBytes(tag(number, WireFormat.WIRETYPE_VARINT));
        out.write(1);
      }
      return out.toByteArray();
    }

    @Override
    byte[] nestedUnknown(int depth, int length) {
      byte[] groups =
          joined(
              repeated(tag(UNKNOWN, WireFormat.WIRETYPE_START_GROUP), depth),
              repeated(tag(UNKNOWN, WireFormat.WIRETYPE_END_GROUP), depth));
      return repeated(groups, Math.max(1, length / groups.length));
    }

    @Override
    byte[] longUnknown(byte[] bytes) {
      return joined(tag(UNKNOWN, DELIMITED), delimited(bytes));
    }
  },

  JSON {
    @Override
    byte[] number(FieldDescriptor field, long value) {
      return text(
          field.getType() == FieldDescriptor.Type.BOOL
              ? String.valueOf(value != 0)
              : String.valueOf(value));
    }

    @Override
    byte[] content(FieldDescriptor field, byte[] bytes) {
      return quoted(
          field.getType() == FieldDescriptor.Type.BYTES
              ? Base64.getEncoder().encode(bytes)
              : bytes);
    }

    @Override
    byte[] object(List<byte[]> members) {
      return list("{", members, "}");
    }

    @Override
    byte[] request(List<byte[]> members) {
      return object(members);
    }

    @Override
    byte[] member(FieldDescriptor field, List<byte[]> values) {
      byte[] name = text("\"%s\":".formatted(field.getName()));
      return field.isRepeated()
          ? joined(name, list("[", values, "]"))
          : list("", values.stream().map(value -> joined(name, value)).toList(), "");
    }

    @Override
    byte[] manyUnknown(int length) {
      return joined(repeated(text("\"unknown\":1234567890123,"), length / 24), text("\"x\":0"));
    }

    @Override
    byte[] nestedUnknown(int depth, int length) {
      byte[] arrays = text("[".repeat(depth) + "]".repeat(depth) + ",");
      return joined(
          text("\"x\":["), repeated(arrays, Math.max(1, length / arrays.length)), text("0]"));
    }

    /// The escape sequence makes a reader copy the string.
    @Override
    byte[] longUnknown(byte[] bytes) {
      return joined(quoted(joined(bytes, text("\\u0100"))), text(":0"));
    }
  };

  /// No request has a field with this number.
  private static final int UNKNOWN = 100;

  private static final int DELIMITED = WireFormat.WIRETYPE_LENGTH_DELIMITED;

  abstract byte[] number(FieldDescriptor field, long value);

  /// The value of a string or of bytes.
  abstract byte[] content(FieldDescriptor field, byte[] bytes);

  /// The value of a nested message.
  abstract byte[] object(List<byte[]> members);

  abstract byte[] request(List<byte[]> members);

  /// A field with its values. Even one that is not repeated may get several.
  abstract byte[] member(FieldDescriptor field, List<byte[]> values);

  abstract byte[] manyUnknown(int length);

  abstract byte[] nestedUnknown(int depth, int length);

  abstract byte[] longUnknown(byte[] bytes);

  private static byte[] tag(int number, int wireType) {
    return varint((long) number << 3 | wireType);
  }

  private static byte[] delimited(byte[] bytes) {
    return joined(varint(bytes.length), bytes);
  }

  private static byte[] varint(long value) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(10);
    long rest = value;
    for (; rest >>> 7 != 0; rest >>>= 7) {
      out.write((int) rest | 0x80);
    }
    out.write((int) rest);
    return out.toByteArray();
  }

  private static byte[] list(String open, List<byte[]> elements, String close) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(text(open));
    for (int i = 0; i < elements.size(); i++) {
      if (i > 0) {
        out.write(',');
      }
      out.writeBytes(elements.get(i));
    }
    out.writeBytes(text(close));
    return out.toByteArray();
  }

  private static byte[] quoted(byte[] bytes) {
    return joined(text("\""), bytes, text("\""));
  }

  static byte[] text(String text) {
    return text.getBytes(ISO_8859_1);
  }
}

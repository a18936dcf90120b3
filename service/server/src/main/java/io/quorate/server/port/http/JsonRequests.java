package io.quorate.server.port.http;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.quorate.server.base.rpc.RequestParser;
import io.quorate.server.port.http.JsonReader.MalformedJsonException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses JSON requests according to the JSON mapping of protocol buffers, for the field types that
/// etcd's requests use. As in etcd, unknown fields are ignored, and unknown enum names are refused.
///
/// The `JsonFormat` class of protocol buffers is not suitable: it accepts only 50 nested txns,
/// first builds a tree of the whole text, and cannot distinguish unknown enum names from unknown
/// fields.
final class JsonRequests {
  /// A txn within a txn takes two nested messages, but three levels of JSON: an object, an array
  /// and an object.
  private static final int DEPTH_MAX = RequestParser.NESTED_MESSAGES_MAX / 2 * 3;

  private static final int LONG_BITS = 64;
  private static final int INT_BITS = 32;

  /// Limit for the length of numbers. It suffices for every field. Parsing very long numbers takes
  /// much time, and expanding a number like 1e999999999 much memory.
  private static final int DIGITS_MAX = 40;

  private JsonRequests() {}

  /// Adds the fields of a JSON object to an empty message. As in etcd, an empty text and `null`
  /// mean an object without fields, and any text after the object is ignored.
  ///
  /// @param json modified while it is read
  static void read(byte[] json, Message.Builder builder) throws MalformedJsonException {
    JsonReader reader = new JsonReader(json, DEPTH_MAX);
    if (reader.peek() != -1 && !reader.readNull()) {
      read(reader, builder);
    }
  }

  /// Reads several JSON objects that follow each other.
  ///
  /// @param json modified while it is read
  static List<Message> readAll(byte[] json, Message prototype) throws MalformedJsonException {
    JsonReader reader = new JsonReader(json, DEPTH_MAX);
    List<Message> messages = new ArrayList<>();
    while (reader.peek() != -1) {
      Message.Builder builder = prototype.newBuilderForType();
      if (!reader.readNull()) {
        read(reader, builder);
      }
      messages.add(builder.build());
    }
    return messages;
  }

  private static void read(JsonReader json, Message.Builder builder) throws MalformedJsonException {
    Descriptor type = builder.getDescriptorForType();
    BitSet seen = new BitSet();
    for (boolean more = json.begin('{'); more; more = json.next('}')) {
      FieldDescriptor field = field(type, json.name());
      if (field == null) {
        json.skip();
      } else if (!json.readNull()) {
        if (seen.get(field.getIndex()) || isOtherOfOneof(field, builder)) {
          throw json.malformed("%s is already set".formatted(field.getFullName()));
        }
        seen.set(field.getIndex());
        set(json, field, builder);
      }
    }
  }

  /// Finds a field by its name in the `.proto` file or by its JSON name in camel case.
  private static @Nullable FieldDescriptor field(Descriptor type, String name) {
    FieldDescriptor field = type.findFieldByName(name);
    if (field != null) {
      return field;
    }
    for (FieldDescriptor candidate : type.getFields()) {
      if (candidate.getJsonName().equals(name)) {
        return candidate;
      }
    }
    return null;
  }

  private static boolean isOtherOfOneof(FieldDescriptor field, Message.Builder builder) {
    return field.getContainingOneof() != null && builder.hasOneof(field.getContainingOneof());
  }

  private static void set(JsonReader json, FieldDescriptor field, Message.Builder builder)
      throws MalformedJsonException {
    if (field.isRepeated()) {
      for (boolean more = json.begin('['); more; more = json.next(']')) {
        builder.addRepeatedField(field, value(json, field, builder));
      }
    } else {
      builder.setField(field, value(json, field, builder));
    }
  }

  private static Object value(JsonReader json, FieldDescriptor field, Message.Builder builder)
      throws MalformedJsonException {
    return switch (field.getType()) {
      case MESSAGE -> {
        Message.Builder nested = builder.newBuilderForField(field);
        read(json, nested);
        yield nested.build();
      }
      case BYTES -> UnsafeByteOperations.unsafeWrap(json.base64());
      case STRING -> json.string();
      case ENUM -> enumValue(json, field.getEnumType());
      case BOOL -> truth(json);
      case INT64 -> number(json, LONG_BITS - 1, true).longValue();
      case UINT64 -> number(json, LONG_BITS, false).longValue();
      case INT32 -> number(json, INT_BITS - 1, true).intValue();
      case UINT32 -> number(json, INT_BITS, false).intValue();
      default -> throw new IllegalStateException("unsupported field type: " + field);
    };
  }

  private static boolean truth(JsonReader json) throws MalformedJsonException {
    String text = json.scalar();
    return switch (text) {
      case "true" -> true;
      case "false" -> false;
      default -> throw json.malformed("expected true or false");
    };
  }

  /// @param bits number of bits without the sign
  private static BigInteger number(JsonReader json, int bits, boolean isSigned)
      throws MalformedJsonException {
    String text = json.scalar();
    if (text.length() <= DIGITS_MAX) {
      try {
        BigDecimal number = new BigDecimal(text);
        if (Math.abs((long) number.scale()) <= DIGITS_MAX) {
          BigInteger whole = number.toBigIntegerExact();
          if (whole.bitLength() <= bits && (isSigned || whole.signum() >= 0)) {
            return whole;
          }
        }
      } catch (ArithmeticException | NumberFormatException _) {
        // reported below, like numbers that are too large
      }
    }
    throw json.malformed(
        "expected a whole number of %d bits".formatted(isSigned ? bits + 1 : bits));
  }

  /// Enum values can be given by name or by number.
  private static EnumValueDescriptor enumValue(JsonReader json, EnumDescriptor type)
      throws MalformedJsonException {
    String text = json.scalar();
    EnumValueDescriptor named = type.findValueByName(text);
    if (named != null) {
      return named;
    }
    try {
      return type.findValueByNumberCreatingIfUnknown(Integer.parseInt(text));
    } catch (NumberFormatException _) {
      throw json.malformed(
          "unknown value \"%s\" of the enum %s".formatted(text, type.getFullName()));
    }
  }
}

package io.quorate.server.base.rpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The fields of a message type that take more memory than their encoding. An element can be
/// encoded in one or two bytes, but becomes a Java object. Immutable.
final class RequestShape {
  private static final Map<Descriptor, RequestShape> KNOWN = new ConcurrentHashMap<>();

  private enum Kind {
    NUMBERS,
    BYTES,
    TEXT,
    MESSAGE
  }

  private record Field(Kind kind, @Nullable RequestShape nested) {}

  /// What an encoded message contains, with its nested messages and without unknown fields.
  static final class Content {
    /// Messages, strings, byte strings, and the numbers in lists.
    long elements;

    long textBytes;
  }

  /// By their numbers; null for single numbers and unknown fields.
  private final @Nullable Field[] fields;

  /// False while the constructor runs, so a type that contains itself is not flat.
  private boolean isFlat;

  static RequestShape of(Descriptor type) {
    return KNOWN.computeIfAbsent(type, _ -> new RequestShape(type, new HashMap<>()));
  }

  private RequestShape(Descriptor type, Map<Descriptor, RequestShape> begun) {
    fields =
        new Field
            [type.getFields().stream().mapToInt(FieldDescriptor::getNumber).max().orElse(0) + 1];
    begun.put(type, this);
    boolean hasOnlyFlatFields = true;
    for (FieldDescriptor described : type.getFields()) {
      Field field = field(described, begun);
      fields[described.getNumber()] = field;
      hasOnlyFlatFields &= !described.isRepeated() && (field == null || isFlat(field));
    }
    isFlat = hasOnlyFlatFields;
  }

  private static @Nullable Field field(FieldDescriptor field, Map<Descriptor, RequestShape> begun) {
    return switch (field.getJavaType()) {
      case MESSAGE -> {
        RequestShape known = begun.get(field.getMessageType());
        yield new Field(
            Kind.MESSAGE, known == null ? new RequestShape(field.getMessageType(), begun) : known);
      }
      case STRING -> new Field(Kind.TEXT, null);
      case BYTE_STRING -> new Field(Kind.BYTES, null);
      case INT, LONG, FLOAT, DOUBLE, BOOLEAN, ENUM ->
          field.isRepeated() ? new Field(Kind.NUMBERS, null) : null;
    };
  }

  private static boolean isFlat(Field field) {
    return field.nested == null ? field.kind != Kind.TEXT : field.nested.isFlat;
  }

  /// Whether a parsed message is never much larger than its encoding, as with a put or a range.
  boolean isFlat() {
    return isFlat;
  }

  /// Reads a message without creating its objects.
  Content count(CodedInputStream in) throws IOException {
    Content content = new Content();
    count(in, content, 0);
    return content;
  }

  private void count(CodedInputStream in, Content content, int depth) throws IOException {
    if (depth > RequestParser.NESTED_MESSAGES_MAX) {
      throw new InvalidProtocolBufferException("too many nested messages");
    }
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      int number = WireFormat.getTagFieldNumber(tag);
      Field field = number < fields.length ? fields[number] : null;
      if (field == null || WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        content.elements += field == null ? 0 : 1;
        var _ = in.skipField(tag);
        continue;
      }
      int length = in.readRawVarint32();
      content.elements += field.kind == Kind.NUMBERS ? length : 1;
      content.textBytes += field.kind == Kind.TEXT ? length : 0;
      if (field.nested == null) {
        in.skipRawBytes(length);
      } else {
        int outer = in.pushLimit(length);
        field.nested.count(in, content, depth + 1);
        in.popLimit(outer);
      }
    }
  }
}

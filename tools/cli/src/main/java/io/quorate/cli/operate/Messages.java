package io.quorate.cli.operate;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorate.bytes.Bytes;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Converts between the messages of etcd's API and what commands read and print.
public final class Messages {
  private Messages() {}

  public static ByteString string(Bytes bytes) {
    return ByteString.copyFrom(bytes.asBuffer());
  }

  public static Bytes bytes(ByteString string) {
    return Bytes.wrap(string.toByteArray());
  }

  /// A message as etcdctl prints it: without fields that have their default value, and with numbers
  /// for constants.
  public static JsonNode json(Message message) {
    return JsonMapper.shared().valueToTree(fields(message));
  }

  static Map<String, Object> fields(Message message) {
    Map<String, Object> fields = new LinkedHashMap<>();
    message
        .getAllFields()
        .forEach((field, value) -> fields.put(field.getName(), plain(field, value)));
    return fields;
  }

  private static Object plain(FieldDescriptor field, Object value) {
    return switch (value) {
      case List<?> several -> several.stream().map(each -> plain(field, each)).toList();
      case Message message -> fields(message);
      case ByteString bytes -> bytes.toByteArray();
      case EnumValueDescriptor constant -> constant.getNumber();
      case Integer number when field.getType() == FieldDescriptor.Type.UINT32 ->
          Integer.toUnsignedLong(number);
      case Long number when field.getType() == FieldDescriptor.Type.UINT64 ->
          new BigInteger(Long.toUnsignedString(number));
      default -> value;
    };
  }
}

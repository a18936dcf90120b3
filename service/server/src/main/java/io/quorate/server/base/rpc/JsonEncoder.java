package io.quorate.server.base.rpc;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import io.quorate.bytes.JsonText;
import io.quorate.kv.KeyValue;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Writes a long response as JSON, with the same text as if its message had been built.
public final class JsonEncoder implements PartEncoder {
  public static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

  public static final String JSON = "json";

  private StringBuilder text = new StringBuilder();

  /// Whether the open object has a member.
  private boolean hasMember;

  public JsonEncoder() {}

  @Override
  public String format() {
    return JSON;
  }

  @Override
  public void open(ResponseShape message, @Nullable FieldDescriptor field, boolean isFirst) {
    if (field != null) {
      beginElement(field, isFirst);
    }
    text.append('{');
    hasMember = false;
    addMembers(message.fieldsBefore());
  }

  @Override
  public void add(KeyValue kv, FieldDescriptor field, boolean isFirst) {
    beginElement(field, isFirst);
    text.append(print(ResponseMapper.keyValue(kv)));
  }

  @Override
  public void close(ResponseShape message, boolean isEmpty) {
    if (!isEmpty && message.longField().isRepeated()) {
      text.append(']');
    }
    addMembers(message.fieldsAfter());
    text.append('}');
    hasMember = true;
  }

  private void beginElement(FieldDescriptor field, boolean isFirst) {
    beginMember();
    if (isFirst) {
      text.append(JsonText.quote(field.getName())).append(field.isRepeated() ? ":[" : ":");
    }
  }

  private void addMembers(Message fields) {
    if (fields.getSerializedSize() > 0) {
      String object = print(fields);
      beginMember();
      text.append(object, 1, object.length() - 1);
    }
  }

  private void beginMember() {
    if (hasMember) {
      text.append(',');
    }
    hasMember = true;
  }

  @Override
  public byte[] takePart() {
    byte[] part = text.toString().getBytes(StandardCharsets.UTF_8);
    text = new StringBuilder();
    return part;
  }

  /// A whole message at once.
  public static String print(MessageOrBuilder message) {
    try {
      return PRINTER.print(message);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("cannot convert a message to JSON", e);
    }
  }
}

package io.quorate.client.command;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.quorate.api.etcd.AuthGrpc;
import io.quorate.api.etcd.ClusterGrpc;
import io.quorate.api.etcd.KVGrpc;
import io.quorate.api.etcd.LeaseGrpc;
import io.quorate.api.etcd.MaintenanceGrpc;
import io.quorate.api.etcd.RangeResponse;
import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.Found;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Calls methods of etcd's API by their names. Requests and responses are maps with the names of
/// the fields, as in JSON. So a command that only passes on what a user has typed, and prints the
/// answer, needs no code for messages.
public final class EtcdApi {
  private static final Map<String, MethodDescriptor<?, ?>> METHODS =
      Stream.of(
              AuthGrpc.getServiceDescriptor(),
              ClusterGrpc.getServiceDescriptor(),
              KVGrpc.getServiceDescriptor(),
              LeaseGrpc.getServiceDescriptor(),
              MaintenanceGrpc.getServiceDescriptor())
          .flatMap(service -> service.getMethods().stream())
          .collect(
              Collectors.toMap(
                  method -> String.valueOf(method.getBareMethodName()), Function.identity()));

  private EtcdApi() {}

  /// Sends one request, and returns the one response.
  ///
  /// @param method such as `MemberAdd`
  /// @param request numbers, texts, [Bytes], names of constants, and lists and maps of them
  /// @return the fields that do not have their default value; bytes are arrays, constants numbers
  /// @throws io.quorate.client.EtcdException as [EtcdClient#call]
  /// @throws IllegalArgumentException if there is no such method or field
  public static Map<String, Object> call(EtcdClient client, String method, Map<String, ?> request) {
    MethodDescriptor<Message, Message> unary = method(method);
    return fields(client.call(unary, message(unary, request)));
  }

  /// As [#call], for a request that only reads; see [EtcdClient#read].
  public static Map<String, Object> read(
      EtcdClient client, String method, Map<String, ?> request, ReadLevel level) {
    MethodDescriptor<Message, Message> unary = method(method);
    return fields(client.read(unary, message(unary, request), level));
  }

  /// As [#read], for the method `Range` and many keys, which need less memory in this form.
  public static Found range(EtcdClient client, Map<String, ?> request, ReadLevel level) {
    MethodDescriptor<Message, Message> unary = method("Range");
    return Found.of((RangeResponse) client.read(unary, message(unary, request), level));
  }

  /// As [#call], for a write; see [EtcdClient#write].
  public static Outcome<Map<String, Object>> write(
      EtcdClient client, String method, Map<String, ?> request) {
    MethodDescriptor<Message, Message> unary = method(method);
    return client
        .write(unary, message(unary, request))
        .then(response -> new Outcome.Done<>(fields(response)));
  }

  private static MethodDescriptor<Message, Message> method(String method) {
    MethodDescriptor<?, ?> found = METHODS.get(method);
    if (found == null) {
      throw new IllegalArgumentException("there is no method " + method);
    }
    // All these methods have messages. A stream with one request is the same for the server.
    @SuppressWarnings("unchecked")
    MethodDescriptor<Message, Message> unary =
        (MethodDescriptor<Message, Message>) found.toBuilder().setType(MethodType.UNARY).build();
    return unary;
  }

  private static Message message(MethodDescriptor<Message, Message> method, Map<String, ?> fields) {
    Message empty =
        requireNonNull(
            ((PrototypeMarshaller<Message>) method.getRequestMarshaller()).getMessagePrototype());
    return message(empty.newBuilderForType(), fields);
  }

  private static Message message(Message.Builder message, Map<?, ?> fields) {
    fields.forEach((name, value) -> {
      FieldDescriptor field = message.getDescriptorForType().findFieldByName(name.toString());
      if (field == null) {
        throw new IllegalArgumentException("there is no field " + name);
      }
      message.setField(field, encoded(message, field, value));
    });
    return message.build();
  }

  private static Object encoded(Message.Builder message, FieldDescriptor field, Object value) {
    if (value instanceof List<?> several) {
      return several.stream()
          .map(each -> encoded(message, field, each))
          .collect(Collectors.toList());
    } else if (value instanceof Map<?, ?> fields) {
      return message(message.newBuilderForField(field), fields);
    } else if (value instanceof Bytes bytes) {
      return ByteString.copyFrom(bytes.asBuffer());
    }
    return field.getType() == FieldDescriptor.Type.ENUM
        ? field.getEnumType().findValueByName(value.toString())
        : value;
  }

  private static Map<String, Object> fields(Message message) {
    Map<String, Object> fields = new LinkedHashMap<>();
    message
        .getAllFields()
        .forEach((field, value) -> fields.put(field.getName(), decoded(field, value)));
    return fields;
  }

  private static Object decoded(FieldDescriptor field, Object value) {
    if (value instanceof List<?> several) {
      return several.stream().map(each -> decoded(field, each)).collect(Collectors.toList());
    } else if (value instanceof Message message) {
      return fields(message);
    } else if (value instanceof ByteString bytes) {
      return bytes.toByteArray();
    } else if (value instanceof EnumValueDescriptor constant) {
      return constant.getNumber();
    } else if (field.getType() == FieldDescriptor.Type.UINT32) {
      return Integer.toUnsignedLong((Integer) value);
    }
    return field.getType() == FieldDescriptor.Type.UINT64
        ? new BigInteger(Long.toUnsignedString((Long) value))
        : value;
  }
}

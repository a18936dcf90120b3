package io.quorate.architecture.surface;

import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Locale;

/// The services, messages and enums of all `.proto` files, with their names and numbers.
final class ProtoSurface {
  private final Listing listing = new Listing();

  private ProtoSurface() {}

  static Listing list() {
    ProtoSurface surface = new ProtoSurface();
    for (Class<?> type : Classes.of("api")) {
      for (Method method : type.getDeclaredMethods()) {
        if (method.getReturnType() == FileDescriptor.class
            && method.getParameterCount() == 0
            && Modifier.isStatic(method.getModifiers())) {
          surface.add((FileDescriptor) Classes.call(method));
        }
      }
    }
    return surface.listing;
  }

  private void add(FileDescriptor file) {
    for (ServiceDescriptor service : file.getServices()) {
      String thing = "service " + service.getFullName();
      for (MethodDescriptor method : service.getMethods()) {
        listing.add(
            thing,
            "%s(%s%s) returns %s%s"
                .formatted(
                    method.getName(),
                    method.isClientStreaming() ? "stream " : "",
                    method.getInputType().getFullName(),
                    method.isServerStreaming() ? "stream " : "",
                    method.getOutputType().getFullName()));
      }
    }
    addMessages(file.getMessageTypes());
    addEnums(file.getEnumTypes());
  }

  private void addMessages(List<Descriptor> messages) {
    for (Descriptor message : messages) {
      String thing = "message " + message.getFullName();
      listing.add(thing);
      for (FieldDescriptor field : message.getFields()) {
        listing.add(
            thing, "%s = %d: %s".formatted(field.getName(), field.getNumber(), type(field)));
      }
      addMessages(message.getNestedTypes());
      addEnums(message.getEnumTypes());
    }
  }

  private static String type(FieldDescriptor field) {
    String type =
        switch (field.getType()) {
          case MESSAGE, GROUP -> field.getMessageType().getFullName();
          case ENUM -> field.getEnumType().getFullName();
          default -> field.getType().name().toLowerCase(Locale.ROOT);
        };
    boolean isRepeated = field.toProto().getLabel() == FieldDescriptorProto.Label.LABEL_REPEATED;
    return isRepeated ? "repeated " + type : type;
  }

  private void addEnums(List<EnumDescriptor> enums) {
    for (EnumDescriptor each : enums) {
      String thing = "enum " + each.getFullName();
      each.getValues()
          .forEach(value -> listing.add(thing, value.getName() + " = " + value.getNumber()));
    }
  }
}

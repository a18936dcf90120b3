package io.quorate.app.extreme;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import io.quorate.app.extreme.Draws.Filling;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Builds requests from the descriptors of their messages. A request is extreme in one place, and
/// ordinary elsewhere, so that many pass the server's first checks.
record MessageShapes(Draws draws, Encoding encoding) {
  /// A message with more nested ones is ordinary without them.
  private static final int ORDINARY_DEPTH = 2;

  ExtremeRequest any(Descriptor type, int length) {
    List<Function<List<FieldDescriptor>, ExtremeRequest>> shapes = new ArrayList<>();
    List<FieldDescriptor> path = path(type);
    shapes.add(fields -> unknown(type, fields.subList(0, Math.max(0, fields.size() - 1)), length));
    if (!path.isEmpty()) {
      shapes.add(fields -> many(fields, length));
      if (isContent(path.getLast())) {
        shapes.addAll(Collections.nCopies(3, fields -> longContent(fields, length)));
      }
      if (path.stream().anyMatch(FieldDescriptor::isRepeated)) {
        shapes.addAll(Collections.nCopies(3, fields -> many(untilRepeated(fields), length)));
      }
      if (!cycle(path).isEmpty()) {
        shapes.addAll(Collections.nCopies(3, fields -> deep(fields, length)));
      }
    }
    ExtremeRequest request = draws.oneOf(shapes).apply(path);
    return draws.oneIn(20) ? damaged(request) : request;
  }

  /// Unknown fields in the message at the end of a path.
  ExtremeRequest unknown(Descriptor type, List<FieldDescriptor> path, int length) {
    int depth = Math.min(length / 4, draws.oneOf(1, 50, 590, 100_000));
    ExtremeRequest fields =
        switch (draws.below(3)) {
          case 0 -> new ExtremeRequest("many unknown fields", encoding.manyUnknown(length));
          case 1 ->
              new ExtremeRequest(
                  "unknown fields of depth " + depth, encoding.nestedUnknown(depth, length));
          default ->
              new ExtremeRequest(
                  "a long unknown field", encoding.longUnknown(Filling.LETTERS.of(length)));
        };
    List<byte[]> members = ordinary(path.isEmpty() ? type : path.getLast().getMessageType(), 1);
    members.add(fields.bytes());
    return new ExtremeRequest(
        fields.shape() + " in " + name(path),
        path.isEmpty()
            ? encoding.request(members)
            : around(path, List.of(encoding.object(members))));
  }

  private ExtremeRequest longContent(List<FieldDescriptor> path, int length) {
    Filling filling = draws.oneOf(Filling.values());
    byte[] value = encoding.content(path.getLast(), filling.of(length));
    return new ExtremeRequest(filling + " in " + name(path), around(path, List.of(value)));
  }

  /// Elements that are as short as possible, or ordinary and different.
  private ExtremeRequest many(List<FieldDescriptor> path, int length) {
    FieldDescriptor field = path.getLast();
    List<byte[]> values;
    if (draws.oneIn(2)) {
      byte[] value = shortest(field);
      values = Collections.nCopies(draws.count(length, value.length + 1), value);
    } else {
      values = new ArrayList<>();
      int count = draws.count(length, 2);
      for (int bytes = 0; bytes < length && values.size() < count; ) {
        values.add(ordinary(field, 1));
        bytes += values.getLast().length + 1;
      }
    }
    return new ExtremeRequest(values.size() + " of " + name(path), around(path, values));
  }

  /// Goes round a cycle of the path again and again.
  private ExtremeRequest deep(List<FieldDescriptor> path, int length) {
    List<FieldDescriptor> cycle = cycle(path);
    int rounds = Math.min(length / 20, draws.oneOf(60, 127, 298, 301, 2000));
    byte[] value = encoding.object(List.of());
    for (int i = 0; i < rounds; i++) {
      for (FieldDescriptor field : cycle.reversed()) {
        value = encoding.object(List.of(encoding.member(field, List.of(value))));
      }
    }
    List<FieldDescriptor> entry = path.subList(0, path.indexOf(cycle.getLast()) + 1);
    return new ExtremeRequest(
        "%d levels in %s".formatted(rounds, name(entry)), around(entry, List.of(value)));
  }

  private ExtremeRequest damaged(ExtremeRequest request) {
    byte[] bytes = Arrays.copyOf(request.bytes(), 1 + draws.below(request.bytes().length));
    bytes[draws.below(Math.min(bytes.length, 16))] = -1;
    return new ExtremeRequest(request.shape() + ", damaged", bytes);
  }

  // ---- paths

  /// Fields that lead from a request into its nested messages. It prefers those that can be large.
  private List<FieldDescriptor> path(Descriptor type) {
    List<FieldDescriptor> path = new ArrayList<>();
    List<FieldDescriptor> choices = type.getFields();
    while (!choices.isEmpty()) {
      List<FieldDescriptor> large = choices.stream().filter(MessageShapes::canBeLarge).toList();
      FieldDescriptor next = draws.oneOf(large.isEmpty() || draws.oneIn(10) ? choices : large);
      path.add(next);
      choices = isMessage(next) ? next.getMessageType().getFields() : List.of();
    }
    return path;
  }

  private static List<FieldDescriptor> untilRepeated(List<FieldDescriptor> path) {
    int end = path.size();
    while (!path.get(end - 1).isRepeated()) {
      end--;
    }
    return path.subList(0, end);
  }

  /// The first fields of a path that lead back to their own message; none if there are no such.
  private static List<FieldDescriptor> cycle(List<FieldDescriptor> path) {
    for (int last = 0; last < path.size() && isMessage(path.get(last)); last++) {
      for (int first = 0; first <= last; first++) {
        if (path.get(first).getContainingType().equals(path.get(last).getMessageType())) {
          return path.subList(first, last + 1);
        }
      }
    }
    return List.of();
  }

  private static String name(List<FieldDescriptor> path) {
    return path.stream().map(FieldDescriptor::getName).collect(Collectors.joining(".", "/", ""));
  }

  /// The request in which the field at the end of a path has these values.
  private byte[] around(List<FieldDescriptor> path, List<byte[]> values) {
    FieldDescriptor field = path.getLast();
    List<byte[]> members =
        Stream.concat(
                field.getContainingType().getFields().stream()
                    .filter(other -> !other.equals(field) && isIndependent(other, field))
                    .filter(this::isPresent)
                    .map(other -> encoding.member(other, List.of(ordinary(other, 1)))),
                Stream.of(encoding.member(field, values)))
            .toList();
    return path.size() == 1
        ? encoding.request(members)
        : around(path.subList(0, path.size() - 1), List.of(encoding.object(members)));
  }

  private static boolean isIndependent(FieldDescriptor one, FieldDescriptor other) {
    return one.getRealContainingOneof() == null && other.getRealContainingOneof() == null;
  }

  // ---- ordinary values

  private List<byte[]> ordinary(Descriptor type, int depth) {
    List<FieldDescriptor> fields = new ArrayList<>();
    type.getRealOneofs().forEach(oneof -> fields.add(draws.oneOf(oneof.getFields())));
    type.getFields().stream()
        .filter(field -> field.getRealContainingOneof() == null && isPresent(field))
        .forEach(fields::add);
    return fields.stream()
        .filter(field -> depth <= ORDINARY_DEPTH || !isMessage(field))
        .map(field -> encoding.member(field, List.of(ordinary(field, depth))))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private boolean isPresent(FieldDescriptor field) {
    return !draws.oneIn(field.getName().equals("range_end") ? 2 : 20) && canBeLarge(field)
        || draws.oneIn(8);
  }

  private byte[] ordinary(FieldDescriptor field, int depth) {
    return switch (field.getJavaType()) {
      case MESSAGE -> encoding.object(ordinary(field.getMessageType(), depth + 1));
      case STRING, BYTE_STRING ->
          encoding.content(
              field,
              field.getName().equals("keyspace") ? Encoding.text(Servers.KEYSPACE) : draws.name());
      case LONG -> encoding.number(field, draws.number());
      case INT -> encoding.number(field, (int) draws.number());
      default -> encoding.number(field, draws.below(3));
    };
  }

  private byte[] shortest(FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case MESSAGE -> encoding.object(List.of());
      case STRING, BYTE_STRING -> encoding.content(field, new byte[draws.below(2)]);
      default -> encoding.number(field, 0);
    };
  }

  private static boolean canBeLarge(FieldDescriptor field) {
    return field.isRepeated() || isMessage(field) || isContent(field);
  }

  private static boolean isMessage(FieldDescriptor field) {
    return field.getJavaType() == JavaType.MESSAGE;
  }

  private static boolean isContent(FieldDescriptor field) {
    return field.getJavaType() == JavaType.STRING || field.getJavaType() == JavaType.BYTE_STRING;
  }
}

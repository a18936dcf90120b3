package io.quorate.cli.keys;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.quorate.bytes.JsonText;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

/// Writes a Kubernetes object in protobuf as indented text, without its schema. The fields of the
/// metadata, which all kinds share, have their names; the others have their numbers.
///
/// The encoding does not distinguish strings from messages. Bytes count as a message if they parse
/// as one and are not a line of text.
final class ProtobufOutline {
  private static final int DEPTH_MAX = 16;

  /// Left out, as by `kubectl get`: this bookkeeping is often longer than the object.
  private static final String MANAGED_FIELDS = "/1/17";

  /// By the path of field numbers.
  private static final Map<String, String> NAMES =
      Map.ofEntries(
          Map.entry("/1", "metadata"),
          Map.entry("/1/1", "name"),
          Map.entry("/1/2", "generateName"),
          Map.entry("/1/3", "namespace"),
          Map.entry("/1/5", "uid"),
          Map.entry("/1/7", "generation"),
          Map.entry("/1/8", "creationTimestamp"),
          Map.entry("/1/8/1", "seconds"),
          Map.entry("/1/8/2", "nanos"),
          Map.entry("/1/9", "deletionTimestamp"),
          Map.entry("/1/11", "labels"),
          Map.entry("/1/11/1", "key"),
          Map.entry("/1/11/2", "value"),
          Map.entry("/1/12", "annotations"),
          Map.entry("/1/12/1", "key"),
          Map.entry("/1/12/2", "value"),
          Map.entry("/1/13", "ownerReferences"),
          Map.entry("/1/14", "finalizers"));

  private final StringBuilder text = new StringBuilder();

  private ProtobufOutline() {}

  /// Empty if the bytes are not a message.
  static Optional<String> of(ByteString object) {
    return parse(object)
        .map(fields -> {
          ProtobufOutline outline = new ProtobufOutline();
          outline.appendMessage(fields, "", 0);
          return outline.text.toString();
        });
  }

  /// Empty unless the bytes have fields, and only of the wire types that Kubernetes uses.
  static Optional<UnknownFieldSet> parse(ByteString message) {
    try {
      UnknownFieldSet fields = UnknownFieldSet.parseFrom(message);
      boolean isPlausible =
          fields.asMap().values().stream()
              .allMatch(field ->
                  field.getGroupList().isEmpty()
                      && field.getFixed32List().isEmpty()
                      && field.getFixed64List().isEmpty());
      return isPlausible && !message.isEmpty() ? Optional.of(fields) : Optional.empty();
    } catch (InvalidProtocolBufferException _) {
      return Optional.empty();
    }
  }

  /// Empty fields are left out, because Kubernetes also writes the strings that are not set.
  private void appendMessage(UnknownFieldSet fields, String parent, int depth) {
    fields
        .asMap()
        .forEach((number, field) -> {
          String path = parent + "/" + number;
          String label = "  ".repeat(depth) + NAMES.getOrDefault(path, number.toString()) + ":";
          field
              .getVarintList()
              .forEach(each -> text.append(label).append(' ').append(each).append('\n'));
          for (ByteString each : field.getLengthDelimitedList()) {
            if (!each.isEmpty() && !path.equals(MANAGED_FIELDS)) {
              text.append(label);
              appendBytes(each, path, depth);
            }
          }
        });
  }

  private void appendBytes(ByteString bytes, String path, int depth) {
    boolean isText = bytes.isValidUtf8();
    boolean isLine = isText && bytes.toStringUtf8().chars().noneMatch(Character::isISOControl);
    Optional<UnknownFieldSet> message =
        isLine || depth == DEPTH_MAX ? Optional.empty() : parse(bytes);
    if (message.isPresent()) {
      text.append('\n');
      appendMessage(message.get(), path, depth + 1);
    } else if (isText) {
      text.append(' ')
          .append(isLine ? bytes.toStringUtf8() : JsonText.quote(bytes.toStringUtf8()))
          .append('\n');
    } else {
      text.append(" 0x").append(HexFormat.of().formatHex(bytes.toByteArray())).append('\n');
    }
  }
}

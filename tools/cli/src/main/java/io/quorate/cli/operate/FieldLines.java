package io.quorate.cli.operate;

import static java.util.Map.entry;

import io.quorate.bytes.Bytes;
import java.io.PrintWriter;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Prints a response as etcdctl does with `-w fields`: each field on a line of its own, and an
/// empty line after each member, alarm or endpoint.
///
/// A response lacks what is zero, false or empty. Scripts look for these lines, too, so the fields
/// of known messages are listed here.
final class FieldLines {
  /// A field that is always printed.
  ///
  /// @param name its path in the message
  /// @param shown etcdctl's name for it
  /// @param absent what is printed if the response lacks it
  private record Field(String name, String shown, String absent) {}

  private static final List<Field> MEMBER =
      List.of(
          new Field("ID", "ID", "0"),
          new Field("name", "Name", "\"\""),
          new Field("peerURLs", "PeerURL", ""),
          new Field("clientURLs", "ClientURL", ""),
          new Field("isLearner", "IsLearner", "false"));

  /// The messages, by the names of the fields that contain them.
  private static final Map<String, List<Field>> MESSAGES =
      Map.ofEntries(
          entry("member", MEMBER),
          entry("members", MEMBER),
          entry(
              "Status",
              List.of(
                  new Field("header", "", ""),
                  new Field("version", "Version", "\"\""),
                  new Field("storageVersion", "StorageVersion", "\"\""),
                  new Field("dbSize", "DBSize", "0"),
                  new Field("dbSizeInUse", "DBSizeInUse", "0"),
                  new Field("dbSizeQuota", "DBSizeQuota", "0"),
                  new Field("leader", "Leader", "0"),
                  new Field("isLearner", "IsLearner", "false"),
                  new Field("raftIndex", "RaftIndex", "0"),
                  new Field("raftTerm", "RaftTerm", "0"),
                  new Field("raftAppliedIndex", "RaftAppliedIndex", "0"),
                  new Field("errors", "Errors", "[]"),
                  new Field("Endpoint", "Endpoint", ""),
                  new Field("downgradeInfo/targetVersion", "DowngradeTargetVersion", "\"\""),
                  new Field("downgradeInfo/enabled", "DowngradeEnabled", "false"))),
          entry(
              "HashKV",
              List.of(
                  new Field("header", "", ""),
                  new Field("Endpoint", "Endpoint", ""),
                  new Field("hash", "Hash", "0"),
                  new Field("hash_revision", "HashRevision", "0"))),
          entry(
              "Events",
              List.of(
                  new Field("type", "Type", "PUT"),
                  new Field("prev_kv", "", ""),
                  new Field("kv", "", ""))),
          entry("kv", keyFields("")),
          entry("prev_kv", keyFields("Prev")),
          entry(
              "alarms",
              List.of(
                  new Field("memberID", "MemberID", "0"), new Field("alarm", "AlarmType", "NONE"))),
          entry(
              "perm",
              List.of(
                  new Field("permType", "PermType", " READ"),
                  new Field("key", "Key", "\"\""),
                  new Field("range_end", "RangeEnd", "\"\""))));

  /// The names of numbers that stand for constants.
  private static final Map<String, List<String>> CONSTANTS =
      Map.of(
          "permType", List.of(" READ", " WRITE", " READWRITE"), // with two spaces, as in etcdctl
          "alarm", List.of("NONE", "NOSPACE", "CORRUPT"),
          "type", List.of("PUT", "DELETE"));

  /// Texts without quotation marks.
  private static final List<String> BARE = List.of("took", "error");

  private final PrintWriter out;
  private final boolean hex;

  /// @param hex whether IDs are hexadecimal
  FieldLines(PrintWriter out, boolean hex) {
    this.out = out;
    this.hex = hex;
  }

  private static List<Field> keyFields(String prefix) {
    return List.of(
        new Field("key", prefix + "Key", "\"\""),
        new Field("create_revision", prefix + "CreateRevision", "0"),
        new Field("mod_revision", prefix + "ModRevision", "0"),
        new Field("version", prefix + "Version", "0"),
        new Field("value", prefix + "Value", "\"\""),
        new Field("lease", prefix + "Lease", "0"));
  }

  /// @param response of one request, or the responses of several endpoints
  void print(JsonNode response) {
    if (response.isArray()) {
      response.forEach(each -> {
        print(each);
        out.println();
      });
    } else if (response.has("Endpoint")) { // etcdctl prints it among the fields of the response
      String name = response.has("Status") ? "Status" : "HashKV";
      print(
          name,
          ((ObjectNode) response.path(name)).deepCopy().set("Endpoint", response.path("Endpoint")));
    } else {
      response.properties().forEach(each -> print(each.getKey(), each.getValue()));
    }
  }

  private void print(String name, JsonNode value) {
    List<Field> fields = MESSAGES.get(name);
    if (fields != null) {
      for (JsonNode message : value.isArray() ? value : List.of(value)) {
        fields.forEach(field -> print(field, message));
        if (name.equals("members") || name.equals("alarms")) {
          out.println();
        }
      }
    } else if (name.equals("roles")) {
      out.println(
          value
              .valueStream()
              .map(role -> " " + GoText.quote(Bytes.utf8(role.asString())))
              .collect(Collectors.joining("", "\"Roles\" :", "")));
    } else if (value.isObject()) {
      print(value);
    } else {
      values(name, shown(name), value);
    }
  }

  private void print(Field field, JsonNode message) {
    JsonNode value = message.at("/" + field.name);
    if (value.isObject()) {
      print(field.name, value);
    } else if (field.name.equals("errors")) {
      line(
          field.shown,
          value.valueStream().map(JsonNode::asString).collect(Collectors.joining(" ", "[", "]")));
    } else if (!value.isMissingNode()) {
      values(field.name, field.shown, value);
    } else if (!field.absent.isEmpty()) {
      line(field.shown, field.absent);
    }
  }

  /// One line for each value.
  private void values(String name, String shown, JsonNode value) {
    if (value.isArray()) {
      value.forEach(each -> {
        if (each.isObject()) {
          print(each);
        } else {
          line(shown.replaceFirst("s$", ""), text(name, each));
        }
      });
    } else if (!value.isNull()) {
      line(shown, text(name, value));
    }
  }

  private void line(String shown, String value) {
    out.println("\"%s\" : %s".formatted(shown, value));
  }

  private String text(String name, JsonNode value) {
    List<String> constants = CONSTANTS.get(name);
    if (constants != null && value.isInt()) {
      return constants.get(value.asInt());
    } else if (value.isBinary()) {
      return GoText.quote(Bytes.wrap(value.binaryValue()));
    } else if (value.isString()) {
      return BARE.contains(name) ? value.asString() : GoText.quote(Bytes.utf8(value.asString()));
    }
    return hex && isId(name) ? hex(value.asBigInteger()) : value.toString();
  }

  private static boolean isId(String name) {
    return name.toLowerCase(Locale.ROOT).endsWith("id");
  }

  private static String hex(BigInteger id) {
    return Long.toHexString(id.longValue());
  }

  /// `ClusterID` for `cluster_id`.
  private static String shown(String name) {
    return Arrays.stream(name.split("[_-]", -1))
        .map(word ->
            word.equals("id") || word.equals("ttl")
                ? word.toUpperCase(Locale.ROOT)
                : word.substring(0, 1).toUpperCase(Locale.ROOT) + word.substring(1))
        .collect(Collectors.joining());
  }
}

package io.quorate.cli.operate;

import com.google.protobuf.Message;
import io.quorate.client.KeyValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// What a command prints about a response of the cluster, for each form of output.
///
/// @param response for programs
/// @param heading the names of the columns; empty if each row is a sentence
/// @param rows for people
public record Answer(JsonNode response, List<String> heading, List<List<String>> rows) {
  public Answer {
    heading = List.copyOf(heading);
    rows = List.copyOf(rows);
  }

  public static Answer of(Object response, List<String> sentences) {
    return new Answer(json(response), List.of(), sentences.stream().map(List::of).toList());
  }

  public static Answer of(Object response, String... sentences) {
    return of(response, List.of(sentences));
  }

  /// The response with hexadecimal IDs if it is about members, as with etcdctl.
  JsonNode withHexIds() {
    if (!response.has("members")) {
      return response;
    }
    ObjectNode changed = (ObjectNode) response.deepCopy();
    Stream.concat(
            Stream.of(changed.path("header"), changed.path("member")),
            changed.path("members").valueStream())
        .forEach(Answer::makeIdsHex);
    return changed;
  }

  private static void makeIdsHex(JsonNode message) {
    for (String id : List.of("cluster_id", "member_id", "ID")) {
      if (message.has(id)) {
        ((ObjectNode) message).put(id, message.path(id).asBigInteger().toString(16));
      }
    }
  }

  /// A key with its value, as in a response.
  public static Map<String, Object> fields(KeyValue key) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("key", key.key().toArray());
    fields.put("create_revision", key.createRevision());
    fields.put("mod_revision", key.modRevision());
    fields.put("version", key.version());
    fields.put("value", key.value().toArray());
    fields.put("lease", key.lease());
    return fields;
  }

  static JsonNode json(Object response) {
    return response instanceof Message message
        ? Messages.json(message)
        : JsonMapper.shared().valueToTree(response);
  }
}

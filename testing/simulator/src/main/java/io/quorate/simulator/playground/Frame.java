package io.quorate.simulator.playground;

import io.quorate.simulator.workload.ReadLevel;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// What a move has led to.
///
/// @param value what a read has returned
/// @param servers the values of the keys on each server, after the cluster had time to settle
/// @param broken the levels that the history up to this move violates, according to the checker
record Frame(
    Result result, OptionalLong value, List<Map<String, Long>> servers, List<ReadLevel> broken) {

  /// How a move has ended for its client.
  enum Result {
    DONE,
    /// It had no effect.
    REFUSED,
    /// A write that may or may not take effect.
    UNKNOWN
  }

  ObjectNode json() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("result", result.name().toLowerCase(Locale.ROOT));
    value.ifPresent(read -> json.put("value", read));
    ArrayNode states = json.putArray("servers");
    for (Map<String, Long> server : servers) {
      ObjectNode state = states.addObject();
      server.forEach(state::put);
    }
    ArrayNode levels = json.putArray("broken");
    broken.forEach(level -> levels.add(level.word()));
    return json;
  }
}

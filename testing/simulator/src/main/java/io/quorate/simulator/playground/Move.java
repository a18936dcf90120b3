package io.quorate.simulator.playground;

import tools.jackson.databind.JsonNode;

/// Something that the reader of a playground can do. Servers are numbered so that 1 leads.
sealed interface Move {
  /// Isolates server 3.
  record Cut() implements Move {}

  /// Ends the partition.
  record Heal() implements Move {}

  record Write(String client, String key, long value, int server) implements Move {}

  record Read(String client, String key, int server) implements Move {}

  /// The client loses its session token and starts a new session.
  record Forget(String client) implements Move {}

  static Move parse(JsonNode json) {
    String client = json.path("client").asString("");
    String key = json.path("key").asString("");
    int server = json.path("server").asInt(0);
    return switch (json.get("do").asString()) {
      case "cut" -> new Cut();
      case "heal" -> new Heal();
      case "write" -> new Write(client, key, json.get("value").asLong(), server);
      case "read" -> new Read(client, key, server);
      case "forget" -> new Forget(client);
      default -> throw new IllegalArgumentException("unknown move " + json);
    };
  }
}

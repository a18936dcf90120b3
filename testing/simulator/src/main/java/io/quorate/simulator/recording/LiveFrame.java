package io.quorate.simulator.recording;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.scenario.LogEntry;
import io.quorate.protocol.scenario.NodeState;
import io.quorate.protocol.scenario.Packet;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// What the page draws of a live cluster at one instant, as JSON.
final class LiveFrame {
  /// The page shows the end of the logs.
  static final int ENTRIES_MOST = 10;

  private LiveFrame() {}

  static JsonObject of(LiveWorld cluster) {
    long last =
        LiveWorld.SERVERS.stream()
            .flatMap(server -> cluster.state(server).log().stream())
            .mapToLong(LogEntry::index)
            .max()
            .orElse(0);
    long first = Math.max(1, last - ENTRIES_MOST + 1);
    return new JsonObject()
        .with("at", cluster.now())
        .with("leader", cluster.leader().map(NodeId::toString))
        .with("firstIndex", first)
        .withList(
            "servers", LiveWorld.SERVERS.stream().map(id -> server(cluster, id, first)).toList())
        .withList(
            "cuts",
            cluster.network().cuts().stream().map(link -> link.low() + " " + link.high()).toList())
        .withList("messages", messages(cluster.network()))
        .withList("news", cluster.news().stream().map(LiveFrame::item).toList());
  }

  private static JsonObject server(LiveWorld cluster, NodeId id, long firstIndex) {
    NodeState state = cluster.state(id);
    return new JsonObject()
        .with("id", id.toString())
        .with("down", !state.up())
        .with("role", LiveNews.role(state))
        .with("term", LiveNews.term(state))
        .withList("votes", cluster.supporters(id).stream().map(NodeId::toString).toList())
        .with(
            "timer",
            cluster
                .electionTimer(id)
                .map(timer -> List.of(LiveWorld.millis(timer.since()), cluster.deadline(timer))))
        .withList(
            "log",
            state.log().stream()
                .filter(entry -> entry.index() >= firstIndex)
                .map(ScriptRecorder::entry)
                .toList());
  }

  /// Messages that would be drawn on top of each other are listed once, with all their contents.
  private static List<JsonObject> messages(LiveNetwork network) {
    Map<List<Object>, List<LiveNetwork.Flight>> messages = new LinkedHashMap<>();
    for (LiveNetwork.Flight flight : network.flights()) {
      Packet packet = flight.packet();
      if (!flight.isLocal()) {
        messages
            .computeIfAbsent(
                List.of(packet.from(), packet.to(), flight.sentAt(), flight.purpose()),
                _ -> new ArrayList<>())
            .add(flight);
      }
    }
    return messages.values().stream().map(LiveFrame::message).toList();
  }

  private static JsonObject message(List<LiveNetwork.Flight> together) {
    LiveNetwork.Flight flight = together.getFirst();
    Packet packet = flight.packet();
    return new JsonObject()
        .with("number", packet.number())
        .with("from", packet.from().toString())
        .with("to", packet.to().toString())
        .with("name", packet.kind())
        .withList(
            "contents", together.stream().map(each -> each.packet().message().toString()).toList())
        .with("purpose", word(flight.purpose()))
        .with("answer", flight.isAnswer())
        .with("flight", List.of(flight.sentAt(), flight.arrivesAt()));
  }

  private static JsonObject item(LiveNews.Item item) {
    return new JsonObject()
        .with("number", item.number())
        .with("at", item.at())
        .with("kind", word(item.kind()))
        .withList("servers", item.servers().stream().map(NodeId::toString).toList())
        .with("value", item.value());
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}

package io.quorate.simulator.recording;

import io.quorate.protocol.Engine;
import io.quorate.protocol.NodeId;
import io.quorate.simulator.event.TraceEvent.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/// A part of a long run: the last events before a certain one.
final class WorldPart {
  /// The number of events that a part has at most.
  static final int EVENTS_MOST = 20_000;

  sealed interface Item {}

  /// An event of the trace. Its text takes time, so it is built only if it is shown.
  record Event(
      long number, long at, long since, Kind kind, long node, long peer, Supplier<String> text)
      implements Item {}

  /// The replica of a node has another state, which is built only if it is shown.
  record Change(NodeId node, Supplier<JsonObject> state) implements Item {}

  private static final JsonObject DOWN = new JsonObject().with("down", true);
  private static final JsonObject STARTED =
      new JsonObject().with("values", Map.of("role", "starts"));

  private final long end;
  private boolean complete;

  private final ArrayDeque<Item> items = new ArrayDeque<>();
  private int events;

  /// The states before the first item.
  private final Map<NodeId, Supplier<JsonObject>> before = new TreeMap<>();

  /// @param end the number of the event after the last one
  WorldPart(List<NodeId> nodes, long end) {
    this.end = end;
    nodes.forEach(node -> before.put(node, () -> DOWN));
  }

  void add(Event event) {
    complete |= event.number >= end;
    if (!complete) {
      items.add(event);
      events++;
      while (events > EVENTS_MOST) {
        switch (items.remove()) {
          case Event _ -> events--;
          case Change(var node, var state) -> before.put(node, state);
        }
      }
    }
  }

  void started(NodeId node) {
    change(node, () -> STARTED);
  }

  void stopped(NodeId node) {
    change(node, () -> DOWN);
  }

  void changed(NodeId node, Engine.Status status) {
    change(node, () -> state(status));
  }

  private void change(NodeId node, Supplier<JsonObject> state) {
    if (!complete) {
      items.add(new Change(node, state));
    }
  }

  /// The states of all nodes before the first step.
  Map<String, JsonObject> states() {
    Map<String, JsonObject> states = new LinkedHashMap<>();
    before.forEach((node, state) -> states.put(node.toString(), state.get()));
    return states;
  }

  /// The steps. A new state belongs to the last step of its node.
  List<JsonObject> steps() {
    List<JsonObject> steps = new ArrayList<>();
    Map<NodeId, JsonObject> last = new HashMap<>();
    for (Item item : items) {
      switch (item) {
        case Event event -> {
          JsonObject step = step(event);
          steps.add(step);
          last.put(new NodeId(event.node), step);
        }
        case Change(var node, var state) ->
            Optional.ofNullable(last.get(node))
                .ifPresentOrElse(
                    step -> step.with("state", state.get()), () -> before.put(node, state));
      }
    }
    return steps;
  }

  private static JsonObject step(Event event) {
    return new JsonObject()
        .with("step", event.number)
        .with("kind", event.kind.name().toLowerCase(Locale.ROOT))
        .with("at", Recording.millis(event.at))
        .with("node", event.node == 0 ? "" : new NodeId(event.node).toString())
        .with("from", event.peer == 0 ? "" : new NodeId(event.peer).toString())
        .with("sent", event.peer == 0 ? "" : Recording.millis(event.since))
        .with("text", event.text.get());
  }

  private static JsonObject state(Engine.Status status) {
    Map<String, String> values = new LinkedHashMap<>();
    values.put("role", status.role());
    values.put("term", Long.toString(status.epoch()));
    status.leader().ifPresent(leader -> values.put("leader", leader.toString()));
    values.put("last", Long.toString(status.lastIndex()));
    values.put("committed", Long.toString(status.commitIndex()));
    values.put("members", status.configuration().toString());
    return new JsonObject().with("values", values);
  }
}

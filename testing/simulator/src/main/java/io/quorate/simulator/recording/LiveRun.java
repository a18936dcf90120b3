package io.quorate.simulator.recording;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// A part of the run of a live cluster, as the console's page asks for it.
///
/// An engine, a seed and the user's actions determine a run. Each request names them all, and the
/// run is calculated from its start, so nothing is kept between requests. The work for one request
/// is limited because a run is: it ends when its scenario is full, at the first action beyond
/// `ACTIONS_MOST`, or at `MILLIS_MOST`.
public final class LiveRun {
  static final int ACTIONS_MOST = 200;

  /// An hour. Only a run in which all servers are down gets that far.
  static final long MILLIS_MOST = 3_600_000;

  /// The longest time for which one answer has frames.
  static final long WINDOW_MILLIS_MOST = 5_000;

  private static final JsonMapper MAPPER = JsonMapper.builder().build();

  private final LiveWorld cluster;
  private final List<LiveAction> actions;
  private final long from;
  private final long until;

  /// By their time.
  private final Map<Long, JsonObject> frames = new LinkedHashMap<>();

  private LiveRun(String request) {
    JsonNode node;
    try {
      node = MAPPER.readTree(request);
    } catch (JacksonException e) {
      throw new IllegalArgumentException("the request is no JSON: " + e.getOriginalMessage());
    }
    Engine[] engines = {Engine.RAFT, Engine.MULTI_PAXOS, Engine.ZAB};
    cluster =
        new LiveWorld(
            Source.word(Source.text(node, "engine"), engines, Engine::word), number(node, "seed"));
    actions = actions(node.path("actions"));
    from = Math.min(number(node, "from"), MILLIS_MOST);
    until =
        Math.clamp(number(node, "until"), from, Math.min(from + WINDOW_MILLIS_MOST, MILLIS_MOST));
  }

  /// The cluster at the time `from` and after each change up to `until`, as JSON. The answer says
  /// how far it reaches, and whether the run ends there.
  ///
  /// @param request such as `{"engine":"raft","seed":1,"actions":[{"at":2000,"do":"crash 1"}],
  ///   "from":2000,"until":5000}`, with times in milliseconds
  /// @throws IllegalArgumentException if the request is invalid
  public static String frames(String request) {
    LiveRun run = new LiveRun(request);
    boolean ends = run.play();
    return new JsonObject()
        .with("until", run.cluster.now())
        .with("ends", ends)
        .withList("frames", run.frames.values())
        .toString();
  }

  /// The run up to `until` as the text of a scenario, with the number of its steps, as JSON.
  ///
  /// @param request as for [#frames]
  /// @throws IllegalArgumentException if the request is invalid
  public static String scenario(String request) {
    LiveRun run = new LiveRun(request);
    run.play();
    return new JsonObject()
        .with("text", run.cluster.scenario())
        .with("steps", run.cluster.steps())
        .toString();
  }

  /// Returns whether the run has ended.
  private boolean play() {
    int done = 0;
    for (LiveAction action : actions) {
      if (action.at() > until) {
        break;
      }
      runUntil(action.at());
      if (cluster.isFull() || done++ == ACTIONS_MOST) {
        frames.put(cluster.now(), LiveFrame.of(cluster));
        return true;
      }
      cluster.act(action);
      if (action.at() > from) {
        record();
      }
    }
    runUntil(until);
    if (frames.isEmpty()) {
      record();
    }
    return cluster.isFull() || until == MILLIS_MOST;
  }

  /// The first frame is made when the run leaves the time `from`, after all actions at that time.
  private void runUntil(long time) {
    if (frames.isEmpty()) {
      cluster.runUntil(Math.min(time, from), () -> {});
      if (time <= from) {
        return;
      }
      record();
    }
    cluster.runUntil(time, this::record);
  }

  private void record() {
    frames.put(cluster.now(), LiveFrame.of(cluster));
  }

  private static List<LiveAction> actions(JsonNode list) {
    List<LiveAction> actions = new ArrayList<>();
    for (JsonNode each : list) {
      LiveAction action = LiveAction.parse(number(each, "at"), Source.text(each, "do"));
      if (!actions.isEmpty() && action.at() < actions.getLast().at()) {
        throw new IllegalArgumentException("the actions are not in the order of their times");
      }
      actions.add(action);
    }
    return actions;
  }

  private static long number(JsonNode node, String name) {
    JsonNode value = node.path(name);
    if (!value.isIntegralNumber() || !value.canConvertToLong() || value.asLong() < 0) {
      throw new IllegalArgumentException(
          "the request has no whole number '%s' from 0 on".formatted(name));
    }
    return value.asLong();
  }
}

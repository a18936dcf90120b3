package io.quorate.simulator.recording;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.scenario.Script;
import io.quorate.simulator.commit.CommitFault;
import io.quorate.simulator.commit.CommitObserver;
import io.quorate.simulator.commit.CommitResult;
import io.quorate.simulator.commit.CommitScript;
import io.quorate.simulator.commit.CommitSimulation;
import io.quorate.simulator.commit.ProcessState;
import io.quorate.simulator.commit.StepId;
import io.quorate.simulator.event.TraceEvent;
import io.quorate.simulator.event.TraceEvent.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;

/// Records a transaction.
final class CommitRecorder implements CommitObserver {
  private final List<NodeId> lanes;
  private final Map<String, JsonObject> firstStates = new LinkedHashMap<>();
  private final List<String> steps = new ArrayList<>();

  /// The last state of each process that was recorded.
  private final Map<NodeId, String> states = new LinkedHashMap<>();

  private Optional<TraceEvent> last = Optional.empty();
  private Function<NodeId, ProcessState> stateOf = _ -> ProcessState.OTHER;

  private CommitRecorder(List<NodeId> lanes) {
    this.lanes = lanes;
  }

  static Recording record(Source source) {
    CommitScript script = CommitScript.parse(source.text());
    if (source.change().isPresent()) {
      script = changed(script, source.change().get());
    }
    CommitRecorder recorder =
        new CommitRecorder(script.scenario().protocol().lanes(script.scenario().participants()));
    CommitResult run = CommitSimulation.run(script.scenario(), recorder);
    return recorder.recording(source, script.text(run), run);
  }

  // ---- what if

  private static CommitScript changed(CommitScript script, Source.Change change) {
    List<String> words = List.of(change.action().strip().split("\\s+"));
    String verb = words.getFirst();
    if (verb.equals("drop") && change.message().isPresent()) {
      return CommitScript.parse(script.with("drop=" + change.message().get(), Duration.ZERO));
    }
    if (!List.of("crash", "cut", "pause").contains(verb) || words.size() < 2 || words.size() > 3) {
      throw new IllegalArgumentException(
          "'%s' is no fault such as 'crash 1' or 'cut 1 600ms'".formatted(change.action()));
    }
    NodeId process = StepId.parse(words.get(1) + "@1").process();
    Duration back =
        words.size() == 3
            ? millis(words.get(2))
            : Duration.ofMillis(verb.equals("pause") ? 600 : 0);
    StepId moment = new StepId(process, stepsAfter(script, change.after(), process) + 1);
    return CommitScript.parse(script.with(verb + "=" + moment, back));
  }

  private static Duration millis(String word) {
    if (!word.matches("\\d{1,6}ms")) {
      throw new IllegalArgumentException("'%s' is no time such as 600ms".formatted(word));
    }
    return Duration.ofMillis(Long.parseLong(word, 0, word.length() - 2, 10));
  }

  /// The number of steps that a process has taken when a step of the recording happens.
  private static int stepsAfter(CommitScript script, int number, NodeId process) {
    int[] seen = {0};
    OptionalInt[] steps = {number < 0 ? OptionalInt.of(0) : OptionalInt.empty()};
    CommitSimulation.run(
        script.scenario(),
        (_, stateOf) -> {
          if (seen[0]++ == number) {
            steps[0] = OptionalInt.of(stateOf.apply(process).steps());
          }
        });
    return steps[0].orElseThrow(
        () -> new IllegalArgumentException("there is no step %d".formatted(number)));
  }

  // ---- the recording

  /// An event is recorded when the next one happens, because its effects are complete by then.
  @Override
  public void onEvent(TraceEvent event, Function<NodeId, ProcessState> stateOf) {
    this.stateOf = stateOf;
    if (last.isEmpty()) {
      for (NodeId lane : lanes) {
        newState(lane).ifPresent(state -> firstStates.put(lane.toString(), state));
      }
    }
    last.ifPresent(before -> steps.add(step(before)));
    last = Optional.of(event);
  }

  private Recording recording(Source source, String text, CommitResult run) {
    last.ifPresent(event -> steps.add(step(event)));
    // The request of the caller is not part of the trace.
    long shown = 1 + run.trace().stream().filter(run::isShown).count();
    List<String> all = new ArrayList<>(steps.subList(0, (int) shown));
    for (CommitFault fault : run.unreached()) {
      all.add(
          new JsonObject()
              .with("step", all.size())
              .with("kind", "idle")
              .with("at", Recording.millis(run.quiet()))
              .with("node", fault.when().process().toString())
              .with("text", CommitScript.name(fault) + "=" + fault.when())
              .with("why", "the run ends before this step")
              .toString());
    }
    List<String> lines = new ArrayList<>();
    Script.parse(text).chapters().forEach(chapter -> lines.add(ScriptRecorder.chapter(chapter)));
    lines.addAll(all);
    lines.add(Recording.verdict(run.verdict().kind().toString(), run.verdict().reasons()));
    JsonObject head =
        Recording.head(source, text, lanes.stream().map(NodeId::toString).toList(), all.size())
            .with("states", firstStates);
    return new Recording(Recording.hash(all), head, lines);
  }

  private String step(TraceEvent event) {
    NodeId node = new NodeId(event.node());
    StepText what = StepText.of(event);
    JsonObject step =
        new JsonObject()
            .with("step", steps.size())
            .with("kind", event.kind().name().toLowerCase(Locale.ROOT))
            .with("at", Recording.millis(event.at()))
            .with("node", node.toString());
    if (event.peer() == 0) {
      step.with("point", what.point());
    } else {
      step.with("from", new NodeId(event.peer()).toString())
          .with("message", what.point())
          .with("sent", Recording.millis(event.since()))
          .with("why", event.kind() == Kind.LOST ? whyLost(event) : "");
    }
    step.with("text", what.text());
    return step.with("state", newState(node)).toString();
  }

  private String whyLost(TraceEvent event) {
    NodeId to = new NodeId(event.node());
    NodeId from = new NodeId(event.peer());
    if (!stateOf.apply(to).up()) {
      return to + " is down";
    }
    return !stateOf.apply(to).reachable()
        ? to + " is cut off"
        : !stateOf.apply(from).reachable() ? from + " is cut off" : "dropped";
  }

  /// The state of a process, unless it is the same as at the last call.
  private Optional<JsonObject> newState(NodeId node) {
    JsonObject state = state(stateOf.apply(node));
    String before = states.put(node, state.toString());
    return state.toString().equals(before) ? Optional.empty() : Optional.of(state);
  }

  private static JsonObject state(ProcessState state) {
    Map<String, String> values = new LinkedHashMap<>();
    if (!state.phase().isEmpty()) {
      values.put("phase", state.phase());
    }
    if (state.inDoubt()) {
      values.put("in doubt", "yes");
    }
    if (!state.reachable()) {
      values.put("cut off", "yes");
    }
    state
        .account()
        .ifPresent(account -> {
          values.put("account", Long.toString(account.balance()));
          values.put("locked", account.locked() ? "yes" : "no");
        });
    List<JsonObject> log = new ArrayList<>();
    for (int i = 0; i < state.log().size(); i++) {
      log.add(
          new JsonObject()
              .with("index", i + 1)
              .with("value", state.log().get(i))
              .with("held", i < state.durable() ? "durable" : "volatile"));
    }
    return new JsonObject().with("down", !state.up()).with("values", values).with("log", log);
  }
}

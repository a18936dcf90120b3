package io.quorate.simulator.recording;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.Timer;
import io.quorate.protocol.scenario.Continuation;
import io.quorate.protocol.scenario.LogEntry;
import io.quorate.protocol.scenario.NodeState;
import io.quorate.protocol.scenario.Packet;
import io.quorate.protocol.scenario.Protocol;
import io.quorate.protocol.scenario.ScenarioRun;
import io.quorate.protocol.scenario.Script;
import io.quorate.protocol.scenario.Step;
import io.quorate.protocol.scenario.WhatIf;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// Records a conversation between engines.
final class ScriptRecorder {
  private ScriptRecorder() {}

  static Recording record(Source source) {
    Protocol protocol = source.engine().orElseThrow().protocol();
    ScenarioRun run = ScenarioRun.of(source.text(), protocol);
    if (source.change().isPresent()) {
      Source.Change change = source.change().get();
      String changed = WhatIf.add(run, change.after(), change.action(), number(change.message()));
      run = ScenarioRun.of(Continuation.add(changed, protocol), protocol);
    }
    List<String> steps = steps(run);
    List<String> lines = withChapters(steps, run);
    lines.add(Recording.verdict(run.verdict().name().toLowerCase(Locale.ROOT), run.conflicts()));
    Map<String, JsonObject> states = new LinkedHashMap<>();
    run.states().forEach((node, state) -> states.put(node.toString(), state(state)));
    JsonObject head =
        Recording.head(source, run.script().text(), List.copyOf(states.keySet()), steps.size())
            .with("added", run.script().addedLines())
            .with("states", states);
    return new Recording(Recording.hash(steps), head, lines);
  }

  private static OptionalLong number(Optional<String> message) {
    try {
      return message.isPresent()
          ? OptionalLong.of(Long.parseLong(message.get()))
          : OptionalLong.empty();
    } catch (NumberFormatException _) {
      throw new IllegalArgumentException("'%s' is no number of a message".formatted(message.get()));
    }
  }

  private static List<String> steps(ScenarioRun run) {
    List<Script.Command> commands = run.script().commands();
    List<String> steps = new ArrayList<>();
    for (ScenarioRun.CommandStep each : run.steps()) {
      steps.add(step(steps.size(), commands.get(each.command()), each.step()).toString());
    }
    return steps;
  }

  private static JsonObject step(int number, Script.Command command, Step step) {
    return new JsonObject()
        .with("step", number)
        .with("kind", step.kind().name().toLowerCase(Locale.ROOT))
        .with("at", Recording.millis(step.at()))
        .with("line", command.line())
        .with("node", step.node().map(NodeId::toString))
        .with("from", step.packet().map(packet -> packet.from().toString()))
        .with("message", step.packet().map(Packet::number))
        .with("text", step.text())
        .with("why", step.why())
        .with("silent", command.isSilent() && step.kind() != Step.Kind.IDLE)
        .with("told", step.told())
        .with("sends", step.sent().stream().map(ScriptRecorder::sent).toList())
        .with("state", step.state().map(ScriptRecorder::state));
  }

  private static JsonObject sent(Packet packet) {
    return new JsonObject()
        .with("message", packet.number())
        .with("from", packet.from().toString())
        .with("to", packet.to().toString())
        .with("text", packet.message().toString());
  }

  private static JsonObject state(NodeState state) {
    return new JsonObject()
        .with("down", !state.up())
        .with("values", state.values())
        .with("timers", state.timers().stream().map(ScriptRecorder::word).toList())
        .with("log", state.log().stream().map(ScriptRecorder::entry).toList());
  }

  static String word(Timer timer) {
    return timer.name().toLowerCase(Locale.ROOT);
  }

  static JsonObject entry(LogEntry entry) {
    return new JsonObject()
        .with("index", entry.index())
        .with("term", entry.term())
        .with("value", entry.value())
        .with("held", entry.held().name().toLowerCase(Locale.ROOT));
  }

  /// The steps, and before the first one of each chapter its story.
  private static List<String> withChapters(List<String> steps, ScenarioRun run) {
    List<Script.Command> commands = run.script().commands();
    Iterator<Script.Chapter> chapters = run.script().chapters().iterator();
    List<String> lines = new ArrayList<>();
    Optional<Script.Chapter> next = next(chapters);
    for (int i = 0; i < steps.size(); i++) {
      int line = commands.get(run.steps().get(i).command()).line();
      while (next.filter(chapter -> chapter.line() < line).isPresent()) {
        lines.add(chapter(next.get()));
        next = next(chapters);
      }
      lines.add(steps.get(i));
    }
    for (; next.isPresent(); next = next(chapters)) {
      lines.add(chapter(next.get()));
    }
    return lines;
  }

  private static Optional<Script.Chapter> next(Iterator<Script.Chapter> chapters) {
    return chapters.hasNext() ? Optional.of(chapters.next()) : Optional.empty();
  }

  static String chapter(Script.Chapter chapter) {
    return new JsonObject()
        .with("chapter", chapter.line())
        .with("story", Recording.inLanguages(chapter.english(), chapter.chinese()))
        .with("decisive", chapter.isDecisive())
        .toString();
  }
}

package io.quorate.simulator.recording;

import io.quorate.protocol.NodeId;
import io.quorate.simulator.commit.CommitProtocol;
import io.quorate.simulator.commit.CommitResult;
import io.quorate.simulator.commit.CommitScenario;
import io.quorate.simulator.commit.CommitScript;
import io.quorate.simulator.commit.CommitSimulation;
import io.quorate.simulator.commit.CommitVerdict;
import io.quorate.simulator.commit.CrashPoints;
import io.quorate.simulator.commit.PlannedVote;
import io.quorate.simulator.commit.StepId;
import io.quorate.simulator.event.TraceEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// The verdict on a transaction for each moment at which one process can crash, and then one more:
/// of all atomic commit protocols.
public final class CrashMap {
  private static final int PARTICIPANTS_MOST = 5;

  private CrashMap() {}

  /// The map as JSON.
  ///
  /// @param votes such as `yes,no,yes`
  /// @param back when a crashed process restarts; zero if it never does
  /// @throws IllegalArgumentException if a word is no vote, or there are too many
  public static String json(String votes, Duration back) {
    List<PlannedVote> planned = CommitScript.votes(votes);
    if (planned.size() > PARTICIPANTS_MOST) {
      throw new IllegalArgumentException(
          "there are more than %d participants".formatted(PARTICIPANTS_MOST));
    }
    List<JsonObject> protocols =
        Stream.of(CommitProtocol.values())
            .parallel()
            .map(protocol ->
                protocol(CommitScenario.of(protocol, planned.size()).withVotes(planned), back))
            .toList();
    return new JsonObject().withList("protocols", protocols).toString();
  }

  private static JsonObject protocol(CommitScenario scenario, Duration back) {
    CommitResult run = CommitSimulation.runWithTrace(scenario);
    Map<String, String> texts = new LinkedHashMap<>();
    for (TraceEvent event : run.trace()) {
      StepText what = StepText.of(event);
      String to = event.peer() == 0 ? "" : " to " + new NodeId(event.node());
      texts.put(what.point(), what.text() + to);
    }
    Map<CommitVerdict.Kind, Integer> one = new EnumMap<>(CommitVerdict.Kind.class);
    Map<CommitVerdict.Kind, Integer> two = new EnumMap<>(CommitVerdict.Kind.class);
    List<JsonObject> first = new ArrayList<>();
    for (StepId point : CrashPoints.of(run)) {
      CommitResult crashed = CrashPoints.crash(run, point, back);
      one.merge(crashed.verdict().kind(), 1, Integer::sum);
      Map<String, String> second = new LinkedHashMap<>();
      for (StepId next : CrashPoints.of(crashed)) {
        CommitVerdict.Kind kind = CrashPoints.crash(crashed, next, back).verdict().kind();
        two.merge(kind, 1, Integer::sum);
        second.merge(next.process().toString(), letter(kind), String::concat);
      }
      first.add(
          new JsonObject()
              .with("point", point.toString())
              .with("text", texts.getOrDefault(point.toString(), ""))
              .with("verdict", letter(crashed.verdict().kind()))
              .with("second", second));
    }
    return new JsonObject()
        .with("protocol", scenario.protocol().word())
        .with("messages", run.untilKnown().messages())
        .with("allMessages", run.untilEnded().messages())
        .with("forcedWrites", run.untilKnown().forcedWrites())
        .with("delays", run.untilKnown().nanos() / scenario.messageDelay().toNanos())
        .with("without", letter(run.verdict().kind()))
        .withList("first", first)
        .with("one", counts(one))
        .with("two", counts(two));
  }

  private static String letter(CommitVerdict.Kind kind) {
    return kind.name().substring(0, 1).toLowerCase(Locale.ROOT);
  }

  private static JsonObject counts(Map<CommitVerdict.Kind, Integer> counts) {
    JsonObject json = new JsonObject();
    Stream.of(CommitVerdict.Kind.values())
        .forEach(kind -> json.with(kind.toString(), counts.getOrDefault(kind, 0)));
    return json;
  }
}

package io.quorate.simulator.recording;

import io.quorate.protocol.NodeId;
import io.quorate.runtime.ReplicaStatus;
import io.quorate.simulator.Failure;
import io.quorate.simulator.Scenario;
import io.quorate.simulator.Simulation;
import io.quorate.simulator.SimulationResult;
import io.quorate.simulator.event.TraceEvent.Kind;
import io.quorate.simulator.event.TraceListener;
import io.quorate.simulator.workload.ClientOperation;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/// Records a part of the run of a simulated cluster, and an overview of the whole. Without a given
/// part, it is the beginning, or the end if the run fails. States are those of the first group.
final class WorldRecorder implements TraceListener, Observer.OnRun {
  /// The requests of a busy minute, three times.
  private static final long REQUESTS_MOST = 300_000;

  private final WorldOverview overview = new WorldOverview();
  private final WorldPart part;
  private final WorldPart end;

  private WorldRecorder(WorldPart part, WorldPart end) {
    this.part = part;
    this.end = end;
  }

  static Recording record(Source source) {
    TraceFile.Head head = TraceFile.head(source.text().lines().findFirst().orElse(""));
    Scenario scenario = head.scenario();
    requireShort(scenario);
    if (source.change().isPresent()) {
      scenario = WorldChange.apply(scenario, source.change().get());
    }
    List<NodeId> nodes = LongStream.rangeClosed(1, scenario.nodes()).mapToObj(NodeId::new).toList();
    long first = Math.max(0, source.from().orElse(0L));
    WorldRecorder recorder =
        new WorldRecorder(
            new WorldPart(nodes, first + WorldPart.EVENTS_MOST),
            new WorldPart(nodes, Long.MAX_VALUE));
    SimulationResult run = Simulation.run(scenario, List.of(recorder), recorder);
    return recorder.recording(source, run, TraceFile.firstLine(run, head.revision()));
  }

  private static void requireShort(Scenario scenario) {
    long perSecond =
        scenario.requestsPerSecond()
            + scenario.others().stream().mapToLong(other -> other.requestsPerSecond()).sum();
    if (perSecond * scenario.durationMillis() / 1000 > REQUESTS_MOST) {
      throw new IllegalArgumentException(
          "the run is too long to be played: it has more than %d requests"
              .formatted(REQUESTS_MOST));
    }
  }

  private Recording recording(Source source, SimulationResult run, String text) {
    boolean showsEnd = run.failure().isPresent() && source.from().isEmpty();
    WorldPart shown = showsEnd ? end : part;
    List<String> lines = new ArrayList<>(shown.steps().stream().map(JsonObject::toString).toList());
    if (!run.wrongAnswers().isEmpty()) {
      lines.add(
          new JsonObject()
              .withList("operations", run.wrongAnswers().stream().map(this::operation).toList())
              .toString());
    }
    lines.add(verdict(run));
    Map<String, JsonObject> states = shown.states();
    JsonObject head =
        Recording.head(source, text, List.copyOf(states.keySet()), overview.events())
            .with("overview", overview.json())
            .with("states", states);
    return new Recording(TraceFile.hash(run), head, lines);
  }

  private JsonObject operation(ClientOperation operation) {
    return new JsonObject()
        .with("process", Long.toString(operation.client()))
        .with("text", operation.text())
        .with("called", Recording.millis(operation.calledAt()))
        .with("answered", operation.answeredAt().map(Recording::millis))
        .with("step", overview.stepAt(operation.answeredAt().orElse(operation.calledAt())));
  }

  private static String verdict(SimulationResult run) {
    if (run.failure().isPresent()) {
      Failure failure = run.failure().get();
      return Recording.verdict("failed", List.of(failure.kind() + ": " + failure.message()));
    }
    return run.quorumLoss()
        .map(why -> Recording.verdict("no-quorum", List.of(why)))
        .orElseGet(() -> Recording.verdict("passed", List.of()));
  }

  // ---- what happens

  @Override
  public void onEvent(long at, long since, Kind kind, long node, long peer, Supplier<String> text) {
    WorldPart.Event event =
        new WorldPart.Event(overview.events(), at, since, kind, node, peer, text);
    overview.add(event);
    part.add(event);
    end.add(event);
  }

  @Override
  public void onRun(Member member, ReplicaStatus before, ReplicaStatus after) {
    if (!before.engine().equals(after.engine())) {
      overview.change(member.id(), after.engine());
      part.changed(member.id(), after.engine());
      end.changed(member.id(), after.engine());
    }
  }

  @Override
  public void onStart(Member member) {
    part.started(member.id());
    end.started(member.id());
  }

  @Override
  public void onExit(Member member, boolean orderly) {
    part.stopped(member.id());
    end.stopped(member.id());
  }
}

package io.quorate.simulator.broadcast;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Content;
import io.quorate.protocol.Effect;
import io.quorate.protocol.Engine;
import io.quorate.protocol.Event;
import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.Timer;
import io.quorate.protocol.scenario.Disk;
import io.quorate.simulator.broadcast.BroadcastRule.Broadcast;
import io.quorate.simulator.broadcast.BroadcastRule.Primary;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// One process with its disk and its timers.
final class BroadcastProcess {
  private final BroadcastSimulation simulation;
  private final NodeId id;
  private final Disk disk;
  private Optional<Engine> engine = Optional.empty();

  /// Its number in the history, and what it has delivered, since its last start.
  private long process;

  private final List<Long> deliveries = new ArrayList<>();

  /// Writes that are not durable yet, in order.
  private final ArrayDeque<Effect.Persist> writing = new ArrayDeque<>();

  /// The times at which the timers run out.
  private final Map<Timer, Long> timers = new EnumMap<>(Timer.class);

  BroadcastProcess(BroadcastSimulation simulation, NodeId id, Disk disk) {
    this.simulation = simulation;
    this.id = id;
    this.disk = disk;
  }

  void start() {
    if (engine.isEmpty()) {
      engine = Optional.of(disk.start());
      process = simulation.history().newProcess();
      deliveries.clear();
      step(List.of());
    }
  }

  /// Loses all but the first of the writes that are not complete.
  void crash() {
    for (int kept = simulation.random().nextInt(3); kept > 0 && !writing.isEmpty(); kept--) {
      disk.write(writing.remove().write());
    }
    writing.clear();
    timers.clear();
    engine = Optional.empty();
  }

  /// A client asks this process to broadcast these values. It refuses unless it leads.
  void propose(List<Long> values) {
    if (engine.isEmpty()) {
      return;
    }
    List<Content> contents =
        values.stream()
            .<Content>map(value -> new Content.Command(new RequestId(0, value), Bytes.EMPTY))
            .toList();
    Engine.Status status = engine.get().status();
    Primary primary = new Primary(status.epoch(), id);
    List<Effect> effects =
        engine.get().step(simulation.queue().now(), List.of(new Input.Propose(contents)));
    if (!effects.contains(new Effect.Emit(new Event.Refused(contents)))) {
      values.forEach(
          value -> simulation.history().call(process, "broadcast", new Broadcast(primary, value)));
      simulation.broadcasts(this, status.epoch());
    }
    carryOut(effects);
  }

  void receive(Input.Deliver message) {
    if (engine.isPresent()) {
      step(List.of(message));
    }
  }

  private void step(List<Input> inputs) {
    carryOut(engine.orElseThrow().step(simulation.queue().now(), inputs));
  }

  private void carryOut(List<Effect> effects) {
    for (Effect effect : effects) {
      switch (effect) {
        case Effect.Send(var to, var message) -> simulation.send(id, to, message);
        case Effect.Persist persist -> write(persist);
        case Effect.Emit(Event.Committed(_, var contents)) -> contents.forEach(this::deliver);
        case Effect.Emit _ -> {}
        case Effect.Arm(var timer, var atLeast, var atMost) ->
            arm(timer, simulation.random().nextLong(atLeast.toNanos(), atMost.toNanos() + 1));
        case Effect.Disarm(var timer) -> timers.remove(timer);
      }
    }
  }

  private void deliver(Content content) {
    if (content instanceof Content.Command(var request, _)) {
      deliveries.add(request.sequence());
      simulation.history().ok(process, "deliver", request.sequence());
    }
  }

  private void write(Effect.Persist persist) {
    writing.add(persist);
    simulation.queue().after(simulation.writeNanos(), () -> complete(persist));
  }

  /// Writes become durable in order, so this one completes those before it, too.
  private void complete(Effect.Persist last) {
    while (writing.contains(last)) {
      Effect.Persist persist = writing.remove();
      disk.write(persist.write());
      carryOut(persist.then());
      step(List.of(new Input.Persisted(persist.number())));
    }
  }

  private void arm(Timer timer, long nanos) {
    long time = simulation.queue().now() + nanos;
    timers.put(timer, time);
    simulation.queue().at(time, () -> expire(timer, time));
  }

  private void expire(Timer timer, long time) {
    if (timers.remove(timer, time)) {
      step(List.of(new Input.Expired(timer)));
    }
  }

  NodeId id() {
    return id;
  }

  List<Long> deliveries() {
    return deliveries;
  }
}

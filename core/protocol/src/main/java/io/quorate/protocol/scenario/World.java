package io.quorate.protocol.scenario;

import io.quorate.bytes.InvariantViolation;
import io.quorate.protocol.Effect;
import io.quorate.protocol.Engine;
import io.quorate.protocol.Input;
import io.quorate.protocol.Message;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.SnapshotHead;
import io.quorate.protocol.Timer;
import io.quorate.protocol.scenario.Step.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Servers, the network between them, and a clock. Each event is started by a command, and recorded
/// as a [Step] that describes it line by line.
final class World {
  /// The condition of a command does not hold, so the command does nothing.
  static final class NoEffectException extends RuntimeException {
    private static final long serialVersionUID = 1;

    NoEffectException(String why) {
      super(why, null, false, false);
    }
  }

  /// A conversation that is longer does not end by itself.
  private static final int STEPS_MOST = 20_000;

  private static final int MESSAGES_MOST = 20_000;

  private final Map<NodeId, Server> servers = new LinkedHashMap<>();
  private final Set<NodeId> cutOff = new TreeSet<>();
  private final List<Packet> network = new ArrayList<>();
  private final List<Packet> delayed = new ArrayList<>();
  private final Agreement agreement = new Agreement();
  private long now;
  private long packets;
  private int stepCount;

  // ---- the steps

  private final List<Step> steps = new ArrayList<>();

  /// What the current step has caused so far.
  private final List<String> told = new ArrayList<>();

  private final List<Packet> sent = new ArrayList<>();

  /// The steps since the last call.
  List<Step> steps() {
    List<Step> latest = List.copyOf(steps);
    steps.clear();
    return latest;
  }

  private void say(String line) {
    told.add(line);
  }

  private void end(Kind kind, Server server, String text) {
    end(kind, Optional.of(server), Optional.empty(), text, "");
  }

  private void end(Kind kind, String text) {
    end(kind, Optional.empty(), Optional.empty(), text, "");
  }

  private void end(Kind kind, Packet packet, String why) {
    end(
        kind,
        Optional.of(server(packet.to())),
        Optional.of(packet),
        packet.message().toString(),
        why);
  }

  private void end(
      Kind kind, Optional<Server> server, Optional<Packet> packet, String text, String why) {
    steps.add(
        new Step(
            kind,
            now,
            server.map(each -> each.id),
            packet,
            text,
            why,
            told,
            sent,
            server.flatMap(Server::newState)));
    told.clear();
    sent.clear();
    if (++stepCount > STEPS_MOST || network.size() > MESSAGES_MOST) {
      throw new IllegalArgumentException(
          "this conversation does not end within %d steps; the last one is: %s"
              .formatted(STEPS_MOST, text));
    }
  }

  /// A command had no effect.
  void idle(String command, String why) {
    say("'%s' has no effect: %s".formatted(command, why));
    end(Kind.IDLE, Optional.empty(), Optional.empty(), command, why);
  }

  Map<NodeId, NodeState> states() {
    Map<NodeId, NodeState> states = new LinkedHashMap<>();
    servers.values().forEach(server -> states.put(server.id, server.state()));
    return Collections.unmodifiableMap(states);
  }

  Agreement agreement() {
    return agreement;
  }

  // ---- servers

  void add(NodeId id, Disk disk) {
    servers.put(id, new Server(id, disk));
  }

  void start(NodeId id) {
    Server server = server(id);
    requireDown(server);
    server.engine = Optional.of(server.disk.start());
    Engine.Status status = engine(server).status();
    String term = status.epoch() > 0 ? ", term " + status.epoch() : "";
    say("%s starts as %s%s".formatted(id, status.role(), term));
    step(server, List.of());
    end(Kind.FAULT, server, "starts");
  }

  void crash(NodeId id) {
    Server server = server(id);
    requireUp(server);
    say("%s crashes".formatted(id));
    server.writing.forEach(persist -> say("  and loses %s".formatted(persist.write())));
    server.stop();
    end(Kind.FAULT, server, "crashes");
  }

  /// @param text describes the input
  void input(NodeId id, Input input, String text) {
    input(Kind.CLIENT, server(id), input, text);
  }

  private void input(Kind kind, Server server, Input input, String text) {
    step(server, List.of(input));
    end(kind, server, text);
  }

  /// A timer cannot run out early: if need be the clock moves on to the earliest time at which this
  /// one may.
  void expire(NodeId id, Timer timer) {
    Server server = server(id);
    requireUp(server);
    RunningTimer running = server.timers.remove(timer);
    if (running == null) {
      throw new NoEffectException("%s has no %s timer running".formatted(id, Words.name(timer)));
    }
    now = Math.max(now, running.earliest());
    step(server, List.of(new Input.Expired(timer)));
    sent.addAll(delayed);
    network.addAll(delayed);
    delayed.clear();
    end(Kind.TIMER, server, Words.name(timer).replace('_', ' ') + " timer");
  }

  /// This server's own snapshot of the state after an entry is durable.
  void snapshot(NodeId id, long index) {
    Server server = server(id);
    Engine.Status status = engine(server).status();
    if (index <= status.baseIndex() || index > status.commitIndex()) {
      throw new NoEffectException("%s has no committed entry %d in its log".formatted(id, index));
    }
    SnapshotHead head =
        engine(server)
            .snapshotHead(index)
            .orElseThrow(() -> new NoEffectException(id + " does not know the members then"));
    server.disk.snapshot(head);
    input(Kind.NODE, server, new Input.Snapshotted(index, 0), "has made a " + head);
  }

  /// The newest snapshot of another server is durable on this one.
  ///
  /// @param saysEpoch whether the source has sent its epoch
  void fetch(NodeId id, NodeId source, boolean saysEpoch) {
    Server server = server(id);
    requireUp(server);
    SnapshotHead head = server(source).disk.newest();
    server.disk.snapshot(head);
    Optional<Engine.Epoch> epoch = server(source).engine.filter(_ -> saysEpoch).map(Engine::epoch);
    input(
        Kind.NODE,
        server,
        new Input.SnapshotReceived(head, epoch),
        "has received the %s of %s".formatted(head, source));
  }

  /// This server has lost its disk, and starts with a snapshot of another server that reaches this
  /// entry.
  void rebuild(NodeId id, long atLeast, Engine.Epoch highest) {
    Server server = server(id);
    requireDown(server);
    SnapshotHead head =
        servers.values().stream()
            .filter(other -> other != server)
            .map(other -> other.disk.newest())
            .filter(newest -> newest.index() >= atLeast)
            .findFirst()
            .orElseThrow(() -> new NoEffectException("no snapshot reaches " + atLeast));
    server.disk.rebuild(highest, head);
    start(id);
  }

  // ---- the network

  /// What is under way, oldest first.
  List<Packet> network() {
    return network;
  }

  void deliver(Packet packet) {
    network.remove(packet);
    Server server = server(packet.to());
    if (server.engine.isPresent()) {
      step(server, List.of(new Input.Deliver(packet.from(), packet.message())));
      end(Kind.MESSAGE, packet, "");
    } else {
      say("%s (%s is down)".formatted(packet, packet.to()));
      end(Kind.LOST, packet, packet.to() + " is down");
    }
  }

  /// Until nothing of the kind is under way.
  void settle(Predicate<Packet> kind) {
    for (Optional<Packet> next = first(kind); next.isPresent(); next = first(kind)) {
      deliver(next.get());
    }
  }

  private Optional<Packet> first(Predicate<Packet> kind) {
    return network.stream().filter(kind).findFirst();
  }

  void drop(Packet packet) {
    network.remove(packet);
    end(Kind.LOST, packet, "dropped");
  }

  /// The message arrives after the next timer has run out.
  void delay(Packet packet) {
    network.remove(packet);
    delayed.add(packet);
    end(Kind.LOST, packet, "delayed");
  }

  void duplicate(List<Packet> packets) {
    packets.forEach(packet -> send(packet.from(), packet.to(), packet.message()));
    end(Kind.FAULT, "duplicates messages");
  }

  void reverse(List<Packet> packets) {
    network.removeAll(packets);
    network.addAll(packets.reversed());
    sent.addAll(packets.reversed());
    end(Kind.FAULT, "reverses messages");
  }

  /// This server loses its connection to the other, and what it has sent gets lost.
  void disconnect(NodeId id, NodeId other) {
    requireUp(server(id));
    network.stream()
        .filter(packet -> packet.from().equals(id) && packet.to().equals(other))
        .toList()
        .forEach(this::drop);
    input(
        Kind.FAULT,
        server(id),
        new Input.Disconnected(other),
        "loses its connection to %s".formatted(other));
  }

  /// From now on everything that is sent from or to this server is lost.
  void cut(NodeId id) {
    if (!cutOff.add(server(id).id)) {
      throw new NoEffectException(id + " is cut off already");
    }
    end(Kind.FAULT, server(id), "is cut off");
  }

  void heal() {
    if (cutOff.isEmpty()) {
      throw new NoEffectException("nobody is cut off");
    }
    end(Kind.FAULT, "%s can be reached again".formatted(cutOff));
    cutOff.clear();
  }

  // ---- clock and disks

  /// The timer that may run out first. Of several, it is that of the first server.
  Optional<RunningTimer> earliestTimer() {
    return timers().stream().min(Comparator.comparingLong(RunningTimer::earliest));
  }

  /// The first server with a write that waits for [#sync].
  Optional<NodeId> writer() {
    return servers.values().stream()
        .filter(server -> !server.writing.isEmpty())
        .map(server -> server.id)
        .findFirst();
  }

  List<RunningTimer> timers() {
    return servers.values().stream().flatMap(server -> server.timers.values().stream()).toList();
  }

  List<NodeId> supporters(NodeId id) {
    return server(id).engine.map(Engine::supporters).orElse(List.of());
  }

  void pass(long nanos) {
    now += nanos;
    end(Kind.NODE, "%d ms pass".formatted(nanos / 1_000_000));
  }

  /// Writes wait for [#sync] from now on.
  void slow(NodeId id) {
    server(id).slow = true;
    end(Kind.FAULT, server(id), "has a slow disk");
  }

  /// Completes all pending writes, and later ones at once.
  void fast(NodeId id) {
    complete(server(id), Integer.MAX_VALUE);
    server(id).slow = false;
    end(Kind.FAULT, server(id), "has a fast disk");
  }

  /// The oldest `count` writes that were begun become durable.
  void sync(NodeId id, int count) {
    if (server(id).writing.isEmpty()) {
      throw new NoEffectException(id + " writes nothing");
    }
    complete(server(id), count);
    end(Kind.NODE, server(id), "has written");
  }

  private void complete(Server server, int count) {
    long number = -1;
    for (int i = 0; i < count && !server.writing.isEmpty(); i++) {
      Effect.Persist persist = server.writing.remove();
      number = persist.number();
      persist(server, persist, "");
    }
    if (number >= 0) {
      step(server, List.of(new Input.Persisted(number)));
    }
  }

  // ---- descriptions

  void status() {
    for (Server server : servers.values()) {
      say("%s %s".formatted(server.id, server.engine.map(World::describe).orElse("is down")));
    }
    end(Kind.LOOK, "status");
  }

  Engine.Status status(NodeId id) {
    return engine(server(id)).status();
  }

  void members() {
    for (Server server : servers.values()) {
      Optional<Engine.Status> status = server.engine.map(Engine::status);
      say("%s %s".formatted(server.id, status.map(World::membersOf).orElse("is down")));
    }
    end(Kind.LOOK, "members");
  }

  private static String membersOf(Engine.Status status) {
    return "%s from %d on".formatted(status.configuration(), status.configurationIndex());
  }

  void log() {
    for (Server server : servers.values()) {
      say("%s %s".formatted(server.id, server.engine.isPresent() ? server.disk.log() : "is down"));
    }
    end(Kind.LOOK, "log");
  }

  private static String describe(Engine engine) {
    Engine.Status status = engine.status();
    return "%s, term %d, leader %s, last %d, committed %d"
        .formatted(
            status.role(),
            status.epoch(),
            status.leader().map(NodeId::toString).orElse("unknown"),
            status.lastIndex(),
            status.commitIndex());
  }

  // ---- engines

  private void step(Server server, List<Input> inputs) {
    Engine engine = engine(server);
    Engine.Status before = engine.status();
    List<Effect> effects;
    try {
      effects = engine.step(now, inputs);
    } catch (InvariantViolation violation) {
      say("%s stops: %s".formatted(server.id, violation.getMessage()));
      server.stop();
      return;
    }
    Engine.Status after = engine.status();
    if (!before.role().equals(after.role())) {
      say("%s %s -> %s, term %d".formatted(server.id, before.role(), after.role(), after.epoch()));
    } else if (before.epoch() != after.epoch()) {
      say("%s %s, term %d -> %d".formatted(server.id, after.role(), before.epoch(), after.epoch()));
    }
    long persisted = carryOut(server, effects, "");
    if (persisted >= 0) {
      step(server, List.of(new Input.Persisted(persisted)));
    }
  }

  /// Returns the number of the last write that became durable at once, or -1.
  private long carryOut(Server server, List<Effect> effects, String indent) {
    long persisted = -1;
    for (Effect effect : effects) {
      switch (effect) {
        case Effect.Send(var to, var message) -> say(indent + send(server.id, to, message));
        case Effect.Persist persist when server.slow -> {
          say("%s%s begins to persist %s".formatted(indent, server.id, persist.write()));
          server.writing.add(persist);
        }
        case Effect.Persist persist -> {
          persist(server, persist, indent);
          persisted = persist.number();
        }
        case Effect.Emit(var event) -> {
          say("%s%s: %s".formatted(indent, server.id, event));
          agreement.add(server.id, event);
        }
        case Effect.Arm(var timer, var atLeast, var atMost) ->
            server.timers.put(
                timer,
                new RunningTimer(
                    server.id, timer, now, now + atLeast.toNanos(), now + atMost.toNanos()));
        case Effect.Disarm(var timer) -> server.timers.remove(timer);
      }
    }
    return persisted;
  }

  private void persist(Server server, Effect.Persist persist, String indent) {
    server.disk.write(persist.write());
    String then = persist.then().isEmpty() ? "" : ", then";
    say("%s%s persists %s%s".formatted(indent, server.id, persist.write(), then));
    carryOut(server, persist.then(), indent + "  ");
  }

  /// Returns a description.
  private String send(NodeId from, NodeId to, Message message) {
    Packet packet = new Packet(packets++, from, to, message);
    if (cutOff.contains(from) || cutOff.contains(to)) {
      return packet + " (lost)";
    }
    network.add(packet);
    sent.add(packet);
    return packet.toString();
  }

  private Server server(NodeId id) {
    return Optional.ofNullable(servers.get(id))
        .orElseThrow(() -> new IllegalArgumentException("there is no node " + id));
  }

  private static void requireDown(Server server) {
    if (server.engine.isPresent()) {
      throw new NoEffectException(server.id + " runs");
    }
  }

  private static void requireUp(Server server) {
    engine(server);
  }

  private static Engine engine(Server server) {
    return server.engine.orElseThrow(() -> new NoEffectException(server.id + " is down"));
  }
}

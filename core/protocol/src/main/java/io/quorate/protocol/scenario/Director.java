package io.quorate.protocol.scenario;

import io.quorate.bytes.Bytes;
import io.quorate.protocol.Configuration;
import io.quorate.protocol.Content;
import io.quorate.protocol.Input;
import io.quorate.protocol.NodeId;
import io.quorate.protocol.RequestId;
import io.quorate.protocol.scenario.World.NoEffectException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Carries out the commands of a scenario. `docs/internals/scenarios.md` lists them.
final class Director {
  private static final int NODES_MOST = 16;

  private final Protocol protocol;
  private final World world = new World();
  private final Map<NodeId, List<String>> facts = new LinkedHashMap<>();
  private final List<NodeId> nodes = new ArrayList<>();
  private final List<NodeId> joining = new ArrayList<>();
  private List<String> options = List.of();
  private Map<NodeId, NodeState> firstStates = new LinkedHashMap<>();
  private boolean started;
  private int requests;

  Director(Protocol protocol) {
    this.protocol = protocol;
  }

  /// The servers before the first command.
  Map<NodeId, NodeState> firstStates() {
    return firstStates;
  }

  World world() {
    return world;
  }

  Agreement agreement() {
    return world.agreement();
  }

  /// @throws IllegalArgumentException if the command is invalid, with its line
  List<Step> perform(Script.Command command) {
    try {
      perform(command.action());
      return world.steps();
    } catch (UnsupportedOperationException | IllegalArgumentException e) {
      throw new IllegalArgumentException("line %d: %s".formatted(command.line(), e.getMessage()));
    }
  }

  private void perform(String action) {
    Words words = new Words(List.of(action.split("\\s+")));
    String verb = words.next("a command");
    switch (verb) {
      case "options" -> options = words.rest();
      case "nodes" -> addNodes(nodes, words);
      case "join" -> addNodes(joining, words);
      case "node" -> facts.put(words.node(), words.rest());
      default -> {
        start();
        try {
          act(verb, words);
        } catch (NoEffectException e) {
          world.idle(action, String.valueOf(e.getMessage()));
        }
        words.requireEnd();
      }
    }
  }

  private void addNodes(List<NodeId> group, Words words) {
    while (!words.isAtEnd()) {
      group.add(words.node());
    }
    if (nodes.size() + joining.size() > NODES_MOST) {
      throw new IllegalArgumentException("there are more than %d nodes".formatted(NODES_MOST));
    }
  }

  private void act(String verb, Words words) {
    switch (verb) {
      case "expire" -> world.expire(words.node(), words.timer());
      case "time" -> world.pass(words.time());
      case "deliver" -> chosen(words).forEach(world::deliver);
      case "drop" -> chosen(words).forEach(world::drop);
      case "delay" -> chosen(words).forEach(world::delay);
      case "duplicate" -> world.duplicate(chosen(words));
      case "reverse" -> world.reverse(chosen(words));
      case "settle" -> {
        List<String> kinds = words.rest();
        world.settle(packet -> kinds.isEmpty() || kinds.contains(packet.kind()));
      }
      case "cut" -> world.cut(words.node());
      case "heal" -> world.heal();
      case "disconnect" -> world.disconnect(words.node(), words.node());
      case "propose" -> propose(words.node(), words.rest());
      case "read" -> {
        NodeId node = words.node();
        long number = words.number("number of the read");
        world.input(node, new Input.Read(number), "read " + number);
      }
      case "snapshot" -> world.snapshot(words.node(), words.number("index"));
      case "fetch" -> world.fetch(words.node(), words.node(), !words.skip("without_epoch"));
      case "change" ->
          change(words.node(), words.next("members such as {1,2}"), words.skip("strict"));
      case "transfer" -> {
        NodeId from = words.node();
        NodeId to = words.node();
        world.input(from, new Input.TransferLeadership(++requests, to), "transfer to " + to);
      }
      case "disk" -> {
        NodeId node = words.node();
        if (words.skip("slow")) {
          world.slow(node);
        } else if (words.skip("fast")) {
          world.fast(node);
        } else {
          throw new IllegalArgumentException("a disk is slow or fast");
        }
      }
      case "sync" -> world.sync(words.node(), words.skip("first") ? 1 : Integer.MAX_VALUE);
      case "crash" -> world.crash(words.node());
      case "restart" -> world.start(words.node());
      case "rebuild" -> world.rebuild(words.node(), words.number("index"), words.epoch());
      case "log", "state" -> world.log();
      case "status" -> world.status();
      case "members" -> world.members();
      default -> throw new IllegalArgumentException("there is no command '%s'".formatted(verb));
    }
  }

  private void start() {
    if (!started) {
      started = true;
      if (nodes.isEmpty()) {
        throw new IllegalArgumentException("a line such as 'nodes 1 2 3' must come first");
      }
      nodes.forEach(id -> start(id, Configuration.of(nodes)));
      joining.forEach(id -> start(id, Configuration.UNKNOWN));
      world.steps();
      firstStates = world.states();
    }
  }

  private void start(NodeId id, Configuration known) {
    List<String> given = facts.getOrDefault(id, List.of());
    try {
      world.add(id, protocol.disk(id, known, options, given));
      world.start(id);
    } catch (RuntimeException e) {
      throw new IllegalArgumentException(
          "%s cannot start with the options %s and a disk that holds %s"
              .formatted(id, options, given),
          e);
    }
  }

  private void propose(NodeId at, List<String> payloads) {
    if (payloads.isEmpty()) {
      throw new IllegalArgumentException("there is nothing to propose");
    }
    List<Content> proposed = new ArrayList<>();
    for (String payload : payloads) {
      proposed.add(new Content.Command(new RequestId(0, ++requests), Bytes.utf8(payload)));
    }
    world.input(at, new Input.Propose(proposed), "propose " + String.join(" ", payloads));
  }

  private void change(NodeId at, String target, boolean strict) {
    world.input(
        at,
        new Input.ChangeMembers(
            new RequestId(0, ++requests),
            MembersText.parse(target),
            world.status(at).configurationIndex(),
            strict),
        "change to " + target);
  }

  /// The messages that `1`, `3 -> 1`, `3 -> 1 first` or `3 -> 1 Vote 2` speak of.
  private List<Packet> chosen(Words words) {
    NodeId first = words.node();
    boolean link = words.skip("->");
    NodeId to = link ? words.node() : first;
    Predicate<Packet> chosen =
        packet -> packet.to().equals(to) && (!link || packet.from().equals(first));
    List<Packet> packets = world.network().stream().filter(chosen).toList();
    String which = words.isAtEnd() ? "" : words.next("a kind of message");
    if (!which.isEmpty() && Character.isUpperCase(which.charAt(0))) {
      String kind = which;
      packets = packets.stream().filter(packet -> packet.kind().equals(kind)).toList();
      which = words.isAtEnd() ? "" : words.next("a number");
    }
    if (!which.isEmpty()) {
      long position =
          switch (which) {
            case "first" -> 1;
            case "last" -> packets.size();
            default -> Words.number(which, 10, "number of a message");
          };
      packets =
          position < 1 || position > packets.size()
              ? List.of()
              : List.of(packets.get((int) position - 1));
    }
    if (packets.isEmpty()) {
      throw new NoEffectException("no such message is under way");
    }
    return packets;
  }
}

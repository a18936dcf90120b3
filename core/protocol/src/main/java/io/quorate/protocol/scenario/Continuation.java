package io.quorate.protocol.scenario;

import io.quorate.protocol.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Runs a scenario on after its last command, until it has its outcome. A scenario that [WhatIf]
/// has changed needs this: its commands were written for other events, so none of them starts the
/// election that follows a crash.
///
/// All messages arrive, slow disks complete their writes, and then the earliest timer runs out. A
/// server that is down or cut off stays so. The outcome is reached when the servers come to no new
/// state: they rest, or repeat an election that cannot succeed. This needs no knowledge of the
/// protocol. The result is a script with ordinary commands, so it can be saved and changed again.
public final class Continuation {
  /// The most steps that are tried.
  private static final int STEPS_MOST = 3_000;

  /// So many timers without a new state show that none will come. An election timeout is ten
  /// heartbeats long.
  private static final int QUIET_TIMERS = 60;

  /// A proposer that never learns of a decision raises these numbers for ever, and that of the
  /// accepted proposal. That is no progress.
  private static final List<String> BALLOTS = List.of("used", "promised");

  private static final String SILENTLY = "silently ";
  private static final String SETTLE = "settle";

  private static final String BEGINNING =
      """
      # The run continues: messages arrive, and timers run out.
      #zh 运行继续：消息陆续到达，定时器依次到期。
      """;

  private static final String OUTCOME =
      """
      # This is the outcome. More time changes nothing.
      #zh 这就是结果。再等下去也不会改变。
      """;

  private static final String NO_OUTCOME =
      """
      # The run stops here without an outcome: it has reached its limit of steps.
      #zh 运行已达到步数上限，在此停止，尚无结果。
      """;

  private final Director director;
  private final List<String> commands = new ArrayList<>();

  /// The states that the servers have had, each with the number of commands that first led to it.
  private final Map<List<NodeState>, Integer> seen = new LinkedHashMap<>();

  private int quietTimers;
  private int stepsLeft;

  private Continuation(Director director, int stepsMost) {
    this.director = director;
    this.stepsLeft = stepsMost;
  }

  /// Returns the text with the commands that lead to its outcome.
  ///
  /// @throws IllegalArgumentException if the text is invalid, with the line
  public static String add(String text, Protocol protocol) {
    return add(text, protocol, STEPS_MOST);
  }

  static String add(String text, Protocol protocol, int stepsMost) {
    Director director = new Director(protocol);
    Script.parse(text).commands().forEach(director::perform);
    return text + "\n" + new Continuation(director, stepsMost).run();
  }

  private String run() {
    seen.put(progress(), 0);
    Optional<String> next = next();
    for (; next.isPresent() && stepsLeft > 0; next = next()) {
      perform(next.get());
    }
    int needed = needed();
    String added =
        needed == 0 ? "" : BEGINNING + String.join("\n", commands.subList(0, needed)) + "\n\n";
    return added + (next.isPresent() ? NO_OUTCOME : OUTCOME);
  }

  private Optional<String> next() {
    World world = director.world();
    if (!world.network().isEmpty()) {
      return Optional.of(SETTLE);
    }
    return world
        .writer()
        .map(node -> "sync " + node)
        .or(() ->
            world
                .earliestTimer()
                .filter(_ -> quietTimers < QUIET_TIMERS)
                .map(due -> "expire %s %s".formatted(due.node(), Words.name(due.timer()))));
  }

  private void perform(String action) {
    Script.Command command = new Script.Command(0, SILENTLY + action);
    if (!action.equals(SETTLE)) {
      stepsLeft -= director.perform(command).size();
    } else if (!settles()) {
      return;
    }
    commands.add(command.text());
    if (seen.putIfAbsent(progress(), commands.size()) == null) {
      quietTimers = 0;
    } else if (command.verb().equals("expire")) {
      quietTimers++;
    }
  }

  /// Does what `settle` does, and returns whether that ends within the bound. Servers whose logs
  /// have diverged may answer each other for ever.
  private boolean settles() {
    World world = director.world();
    for (; stepsLeft > 0 && !world.network().isEmpty(); stepsLeft--) {
      world.deliver(world.network().getFirst());
      world.steps();
    }
    return world.network().isEmpty();
  }

  /// The number of commands that lead to the present state, with the messages that are then under
  /// way.
  private int needed() {
    int first = seen.getOrDefault(progress(), commands.size());
    return first < commands.size() && commands.get(first).equals(SILENTLY + SETTLE)
        ? first + 1
        : first;
  }

  /// The states of the servers without what changes while nothing is achieved.
  private List<NodeState> progress() {
    Map<NodeId, NodeState> states = director.world().states();
    return states.values().stream().map(Continuation::progress).toList();
  }

  private static NodeState progress(NodeState state) {
    Map<String, String> values = new LinkedHashMap<>(state.values());
    BALLOTS.forEach(values::remove);
    values.computeIfPresent(
        "accepted", (_, proposal) -> proposal.substring(proposal.indexOf('=') + 1));
    return new NodeState(state.up(), values, state.log(), List.of());
  }
}

package io.quorate.protocol.scenario;

import io.quorate.protocol.scenario.ScenarioRun.CommandStep;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// Adds a command to a scenario, at the place that a run has reached after a certain step. All
/// other commands stay. Those that have no effect any more say so when the result runs. The story
/// after that place is removed, because it tells other events. [Continuation] runs the result on
/// until its outcome.
///
/// The step may be in the middle of a command that delivers or loses several messages. That command
/// is then replaced by one command for each message.
public final class WhatIf {
  private final ScenarioRun run;

  /// What is under way, oldest first.
  private final List<Packet> network = new ArrayList<>();

  private WhatIf(ScenarioRun run) {
    this.run = run;
  }

  /// Returns the text of the changed scenario. Its effects are those of the run.
  ///
  /// @param after the number of a step of the run, or -1 for the place before the first one
  /// @param action the command to add
  /// @param message the number of the message that it concerns, which is added to the command
  /// @throws IllegalArgumentException if there is no such step, or no such message under way
  public static String add(ScenarioRun run, int after, String action, OptionalLong message) {
    if (after < -1 || after >= run.steps().size() || run.steps().isEmpty()) {
      throw new IllegalArgumentException(
          "there is no step %d: the run has %d steps".formatted(after, run.steps().size()));
    }
    if (action.isBlank() || action.lines().count() > 1 || Script.isComment(action)) {
      throw new IllegalArgumentException("'%s' is no command".formatted(action));
    }
    return new WhatIf(run).add(after, action, message);
  }

  private String add(int after, String action, OptionalLong message) {
    int number = run.steps().get(Math.max(after, 0)).command();
    Script.Command command = run.script().commands().get(number);
    List<Step> before = new ArrayList<>();
    List<Step> later = new ArrayList<>();
    for (int i = 0; i < run.steps().size(); i++) {
      CommandStep each = run.steps().get(i);
      if (each.command() < number) {
        follow(each.step());
      } else if (each.command() == number) {
        (i <= after ? before : later).add(each.step());
      }
    }
    List<String> lines = new ArrayList<>();
    if (before.isEmpty()) {
      addAction(action, message, lines);
      lines.add(command.text());
    } else if (later.isEmpty() || !command.isBundle()) {
      lines.add(command.text());
      before.forEach(this::follow);
      later.forEach(this::follow);
      addAction(action, message, lines);
    } else {
      before.forEach(step -> addSingle(command, step, lines));
      addAction(action, message, lines);
      if (command.verb().equals("settle")) {
        lines.add(command.text());
      } else {
        later.forEach(step -> addSingle(command, step, lines));
      }
    }
    return run.script().withoutStoryAfter(number).withLines(number, lines).text();
  }

  private void addAction(String action, OptionalLong message, List<String> lines) {
    lines.add(Script.ADDED);
    if (message.isEmpty()) {
      lines.add(action);
      return;
    }
    Packet packet =
        network.stream()
            .filter(each -> each.number() == message.getAsLong())
            .findFirst()
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "message %d is not under way at this step".formatted(message.getAsLong())));
    lines.add(action + " " + choice(packet));
    if (!action.equals("duplicate")) {
      network.remove(packet);
    }
  }

  /// Adds the part of a command that concerns one message, unless the new command has taken it.
  private void addSingle(Script.Command command, Step step, List<String> lines) {
    step.packet()
        .filter(network::contains)
        .ifPresent(packet -> lines.add(command.single(choice(packet))));
    follow(step);
  }

  private void follow(Step step) {
    step.packet().ifPresent(network::remove);
    network.removeAll(step.sent());
    network.addAll(step.sent());
  }

  /// The words that choose this message now.
  private String choice(Packet packet) {
    List<Packet> link = network.stream().filter(packet::isOnLinkOf).toList();
    int position = link.indexOf(packet) + 1;
    return "%s -> %s %s"
        .formatted(
            packet.from(), packet.to(), position == 1 ? "first" : Integer.toString(position));
  }
}

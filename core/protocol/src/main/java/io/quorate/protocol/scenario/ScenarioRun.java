package io.quorate.protocol.scenario;

import io.quorate.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The run of a scenario. The same text gives the same run.
///
/// @param script the text with the effects of this run, which may differ from those of the text
///   that was handed in
/// @param states of the servers before the first step, in the order of the text
/// @param steps in order
/// @param verdict whether the servers have decided the same
/// @param conflicts what they have decided differently
public record ScenarioRun(
    Script script,
    Map<NodeId, NodeState> states,
    List<CommandStep> steps,
    Verdict verdict,
    List<String> conflicts) {
  public enum Verdict {
    /// All decisions agree.
    AGREED,
    /// Two servers have decided differently.
    DISAGREED,
    /// No server has decided anything.
    UNDECIDED
  }

  /// A step with the command that caused it.
  ///
  /// @param command its position among the commands of the script
  public record CommandStep(int command, Step step) {}

  /// The limit for the commands of a scenario. Comments and effects do not count, because the text
  /// of a run has the effects of all commands, and must be a valid scenario again.
  public static final int CHARACTERS_MOST = 100_000;

  /// @throws IllegalArgumentException if the text is invalid, with the line
  public static ScenarioRun of(String text, Protocol protocol) {
    Script script = Script.parse(text);
    if (script.commands().stream().mapToInt(each -> each.text().length() + 1).sum()
        > CHARACTERS_MOST) {
      throw new IllegalArgumentException(
          "the scenario has more than %d characters of commands".formatted(CHARACTERS_MOST));
    }
    Director director = new Director(protocol);
    List<CommandStep> all = new ArrayList<>();
    List<List<String>> outcomes = new ArrayList<>();
    for (Script.Command command : script.commands()) {
      List<String> told = new ArrayList<>();
      for (Step step : director.perform(command)) {
        all.add(new CommandStep(outcomes.size(), step));
        if (!command.isSilent() || step.kind() == Step.Kind.IDLE) {
          told.addAll(step.told());
        }
      }
      outcomes.add(told);
    }
    Agreement agreement = director.agreement();
    List<String> conflicts = agreement.conflicts();
    Verdict verdict =
        agreement.isEmpty()
            ? Verdict.UNDECIDED
            : conflicts.isEmpty() ? Verdict.AGREED : Verdict.DISAGREED;
    return new ScenarioRun(
        script.withOutcomes(outcomes), director.firstStates(), all, verdict, conflicts);
  }
}

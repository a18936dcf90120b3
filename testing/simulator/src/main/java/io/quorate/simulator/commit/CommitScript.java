package io.quorate.simulator.commit;

import static java.util.stream.Collectors.joining;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// A simulated transaction as text: comments, one line with the scenario, and after `----` the
/// diagram and the verdict of its run.
///
/// The line names a protocol, and any of `participants=3`, `vote=yes,no,late-no`, and
/// `crash=c1@5,1@2`, `cut=...`, `pause=...`, `wipe=...`, `drop=...`. Faults after `back=600ms` end
/// after that time, the others never. `seed=7` adds random faults.
///
/// @param head the lines above `----`
/// @param scenario what the line says
public record CommitScript(List<String> head, CommitScenario scenario) {
  private static final String RULE = "----";

  public CommitScript {
    head = List.copyOf(head);
  }

  /// @throws IllegalArgumentException if the text is invalid, with the line
  public static CommitScript parse(String text) {
    List<String> head = text.strip().lines().takeWhile(line -> !line.equals(RULE)).toList();
    List<Integer> commands = new ArrayList<>();
    for (int i = 0; i < head.size(); i++) {
      if (!head.get(i).startsWith("#") && !head.get(i).isBlank()) {
        commands.add(i);
      }
    }
    if (commands.size() != 1) {
      throw new IllegalArgumentException(
          "one line such as '2pc crash=c1@7,1@7' is expected, not %d".formatted(commands.size()));
    }
    int line = commands.getFirst();
    try {
      return new CommitScript(head, scenario(List.of(head.get(line).strip().split("\\s+"))));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("line %d: %s".formatted(line + 1, e.getMessage()));
    }
  }

  private static CommitScenario scenario(List<String> words) {
    CommitProtocol protocol = CommitProtocol.of(words.getFirst());
    CommitScenario scenario = CommitScenario.of(protocol, 3);
    Duration back = Duration.ZERO;
    // The participants come first, because faults may name them.
    List<String> ordered = new ArrayList<>(words.subList(1, words.size()));
    ordered.sort(
        Comparator.comparing(
            word -> !word.startsWith("participants=") && !word.startsWith("vote=")));
    for (String word : ordered) {
      int equals = word.indexOf('=');
      String name = word.substring(0, Math.max(0, equals));
      String value = word.substring(equals + 1);
      switch (name) {
        case "participants" -> scenario = CommitScenario.of(protocol, number(value));
        case "vote" -> {
          List<PlannedVote> votes = votes(value);
          scenario = CommitScenario.of(protocol, votes.size()).withVotes(votes);
        }
        case "seed" -> {
          int seed = number(value);
          scenario = scenario.withSeed(seed).withRandomFaults(RandomFaults.draw(seed));
        }
        case "back" -> back = Duration.ofMillis(number(value.replaceFirst("ms$", "")));
        case "crash", "cut", "pause", "wipe", "drop" -> {
          List<CommitFault> faults = new ArrayList<>(scenario.faults());
          for (String step : value.split(",", -1)) {
            faults.add(fault(name, StepId.parse(step), back));
          }
          scenario = scenario.withFaults(faults);
        }
        default ->
            throw new IllegalArgumentException(
                ("'%s' is unknown; there are participants=, vote=, seed=, back=, crash=, cut=, pause=,"
                        + " wipe= and drop=")
                    .formatted(word));
      }
    }
    return scenario;
  }

  /// @throws IllegalArgumentException if a word is no vote
  public static List<PlannedVote> votes(String words) {
    return List.of(words.split(",", -1)).stream().map(PlannedVote::of).toList();
  }

  private static int number(String word) {
    try {
      return Integer.parseInt(word);
    } catch (NumberFormatException _) {
      throw new IllegalArgumentException("'%s' is no number".formatted(word));
    }
  }

  private static CommitFault fault(String name, StepId moment, Duration back) {
    return switch (name) {
      case "crash" -> new CommitFault.Crash(moment, back);
      case "cut" -> new CommitFault.Cut(moment, back);
      case "pause" -> new CommitFault.Pause(moment, back);
      case "wipe" -> new CommitFault.Wipe(moment, back);
      default -> new CommitFault.Drop(moment);
    };
  }

  /// The line that describes a scenario.
  ///
  /// @param scenario with the usual resources and delays
  public static String line(CommitScenario scenario) {
    List<String> words = new ArrayList<>();
    words.add(scenario.protocol().word());
    words.add("vote=" + scenario.votes().stream().map(PlannedVote::word).collect(joining(",")));
    if (scenario.randomFaults().isPresent()) {
      words.add("seed=" + scenario.seed());
    }
    for (CommitFault fault : scenario.faults()) {
      words.add("back=%dms".formatted(fault.length().toMillis()));
      words.add(name(fault) + "=" + fault.when());
    }
    return String.join(" ", words);
  }

  /// The word for the kind of a fault.
  public static String name(CommitFault fault) {
    return switch (fault) {
      case CommitFault.Crash _ -> "crash";
      case CommitFault.Cut _ -> "cut";
      case CommitFault.Pause _ -> "pause";
      case CommitFault.Wipe _ -> "wipe";
      case CommitFault.Drop _ -> "drop";
    };
  }

  /// The text of this script with the result of its run.
  public String text(CommitResult run) {
    return "%s\n%s\n%s%s\n".formatted(String.join("\n", head), RULE, run.diagram(), run.verdict());
  }

  /// The text of a script with one more fault.
  ///
  /// @param fault such as `crash=1@7`
  /// @param back when it ends; zero if it never does
  public String with(String fault, Duration back) {
    return String.join(
            "\n",
            head.stream()
                .map(
                    line -> line.startsWith("#") || line.isBlank() ? line : with(line, fault, back))
                .toList())
        + "\n";
  }

  private static String with(String line, String fault, Duration back) {
    boolean always = back.isZero() && !line.contains(" back=");
    return "%s%s %s"
        .formatted(line.strip(), always ? "" : " back=%dms".formatted(back.toMillis()), fault);
  }
}

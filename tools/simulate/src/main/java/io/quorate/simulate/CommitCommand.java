package io.quorate.simulate;

import io.quorate.bytes.DurationText;
import io.quorate.cli.Json;
import io.quorate.cli.Subcommand;
import io.quorate.cli.process.Quorate;
import io.quorate.simulator.commit.CommitFault;
import io.quorate.simulator.commit.CommitProtocol;
import io.quorate.simulator.commit.CommitResult;
import io.quorate.simulator.commit.CommitScenario;
import io.quorate.simulator.commit.CommitScript;
import io.quorate.simulator.commit.CommitSimulation;
import io.quorate.simulator.commit.CommitVerdict;
import io.quorate.simulator.commit.PlannedVote;
import io.quorate.simulator.commit.RandomFaults;
import io.quorate.simulator.commit.StepId;
import io.quorate.simulator.recording.Source;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `quorate simulate commit`.
@Command(
    name = "commit",
    header = "Simulates one transaction of an atomic commit protocol.",
    description = {
      "",
      "Draws the messages of the transaction. The processes are a coordinator c1, a backup"
          + " coordinator c2, and participants 1, 2, and so on. The protocol paxos-commit also has"
          + " acceptors a1, a2 and a3, and register a decision log d. Faults occur before a step of"
          + " a process. c1@4 is step 4 of c1, as in the picture."
    },
    footer = {
      "",
      "Exit codes: 0 all checks passed (participants may be blocked); 1 a check failed; 64 invalid"
          + " options.",
      "",
      "Examples:",
      "  quorate simulate commit",
      "  quorate simulate commit --protocol 2pc --crash c1@7,1@7   blocks the others",
      "  quorate simulate commit --protocol 3pc --vote late-no,yes,yes \\",
      "    --crash c1@10,1@8",
      "  quorate simulate commit --protocol 2pc --crash c1@7,1@7 --html blocked.html",
      "  quorate simulate commit --protocol e3pc --pause c1@4 --recover-after 1s",
      "  quorate simulate commit --protocol paxos-commit --seed 7     random faults"
    })
public final class CommitCommand extends Subcommand {
  private static final int CLEAN = 0;
  private static final int VIOLATED = 1;
  private static final int MISTAKE = 64;

  @Option(
      names = "--protocol",
      paramLabel = "NAME",
      description = "2pc, 3pc, e3pc, paxos-commit or register (default: ${DEFAULT-VALUE}).")
  private String protocol = "register";

  @Option(
      names = "--participants",
      paramLabel = "N",
      description = "Number of participants, 1 to 9 (default: 3).")
  private @Nullable Integer participants;

  @Option(
      names = "--vote",
      paramLabel = "VOTE,...",
      description =
          "Vote of each participant: yes, no, or late-no, which first agrees to the transaction and"
              + " then votes no (default: all yes).")
  private @Nullable String votes;

  @Option(
      names = "--crash",
      paramLabel = "PROCESS@STEP,...",
      description = "Crash before these steps, permanently unless --recover-after is given.")
  private @Nullable String crashes;

  @Option(
      names = "--cut",
      paramLabel = "PROCESS@STEP,...",
      description =
          "Isolate from all other processes before these steps, permanently unless --recover-after"
              + " is given.")
  private @Nullable String cuts;

  @Option(
      names = "--pause",
      paramLabel = "PROCESS@STEP,...",
      description = "Pause before these steps, for the time of --recover-after (default: 1s).")
  private @Nullable String pauses;

  @Option(
      names = "--recover-after",
      paramLabel = "DURATION",
      description = "Duration of each fault.")
  private @Nullable String recoverAfter;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description =
          "Random faults from this seed: lost, duplicated and reordered messages, crashes, pauses"
              + " and partitions. They end after some time.")
  private @Nullable Long seed;

  @Option(
      names = "--html",
      paramLabel = "FILE",
      description = "Write a page that plays the run step by step, to open in a browser.")
  private @Nullable Path html;

  @Option(names = "--json", description = "Print the report as JSON.")
  private boolean json;

  /// The result, for `--json`.
  ///
  /// @param steps the number of steps of each process
  /// @param reasons the failed checks
  record CommitReport(
      String revision,
      String protocol,
      int participants,
      String verdict,
      List<String> reasons,
      Map<String, Integer> steps,
      CommitResult.Cost untilKnown,
      CommitResult.Cost untilEnded,
      List<String> neverReached) {}

  @Override
  public Integer call() {
    CommitScenario scenario = scenario();
    CommitResult run = CommitSimulation.runWithTrace(scenario);
    if (json) {
      out().println(Json.line(report(run)));
    } else {
      run.diagram().lines().forEach(out()::println);
      run.unreached().forEach(fault -> out().println("the run ended before " + fault.when()));
      out().println(run.verdict());
    }
    if (html != null
        && !new RunFile(html, err()).writePage(Source.commit(CommitScript.line(scenario)))) {
      return MISTAKE;
    }
    return run.verdict().kind() == CommitVerdict.Kind.INCONSISTENT ? VIOLATED : CLEAN;
  }

  private CommitScenario scenario() {
    CommitProtocol kind = parseOption("--protocol", protocol, CommitProtocol::of);
    List<PlannedVote> ballots = ballots();
    List<CommitFault> faults = new ArrayList<>();
    faults.addAll(faults("--crash", crashes, "0s", CommitFault.Crash::new));
    faults.addAll(faults("--cut", cuts, "0s", CommitFault.Cut::new));
    faults.addAll(faults("--pause", pauses, "1s", CommitFault.Pause::new));
    CommitScenario scenario =
        requireValid(
            () -> CommitScenario.of(kind, ballots.size()).withVotes(ballots).withFaults(faults));
    return seed == null
        ? scenario
        : scenario.withSeed(seed).withRandomFaults(RandomFaults.draw(seed));
  }

  private List<PlannedVote> ballots() {
    List<PlannedVote> ballots = new ArrayList<>();
    if (votes != null) {
      for (String word : votes.split(",", -1)) {
        ballots.add(parseOption("--vote", word, PlannedVote::of));
      }
    }
    int count = participants != null ? participants : votes != null ? ballots.size() : 3;
    if (count < 1 || count > CommitScenario.PARTICIPANTS_MOST) {
      throw usageError(
          "participants must be from 1 to %d, not %d"
              .formatted(CommitScenario.PARTICIPANTS_MOST, count));
    }
    if (votes != null && ballots.size() != count) {
      throw usageError(
          "--vote %s: %d votes for %d participants".formatted(votes, ballots.size(), count));
    }
    while (ballots.size() < count) {
      ballots.add(PlannedVote.YES);
    }
    return ballots;
  }

  private List<CommitFault> faults(
      String option,
      @Nullable String moments,
      String usual,
      BiFunction<StepId, Duration, CommitFault> maker) {
    if (moments == null) {
      return List.of();
    }
    Duration length =
        parseOption(
            "--recover-after", recoverAfter == null ? usual : recoverAfter, DurationText::parse);
    List<CommitFault> faults = new ArrayList<>();
    for (String moment : moments.split(",", -1)) {
      faults.add(maker.apply(parseOption(option, moment, StepId::parse), length));
    }
    return Collections.unmodifiableList(faults);
  }

  private CommitReport report(CommitResult run) {
    Map<String, Integer> steps = new LinkedHashMap<>();
    run.steps().forEach((process, count) -> steps.put(process.toString(), count));
    return new CommitReport(
        Quorate.version(),
        protocol,
        run.scenario().participants(),
        run.verdict().kind().toString(),
        run.verdict().reasons(),
        steps,
        run.untilKnown(),
        run.untilEnded(),
        run.unreached().stream().map(fault -> fault.when().toString()).toList());
  }
}

package io.quorate.bench.compare;

import io.quorate.client.NodeStatus;
import io.quorate.testkit.LocalCluster;
import io.quorate.testkit.ServerProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `quorate bench failover`: measures the time without writes after a leader crash.
@Command(
    name = "failover",
    header = "Compares the time without writes after a leader crash.",
    description = {
      "",
      "Starts three nodes of each on this machine. Kills the leaders of the two clusters"
          + " alternately, with SIGKILL, while clients write through the other two nodes with a"
          + " short deadline and immediate retries. The measured time begins with the kill and ends"
          + " with the first acknowledged put that was sent after the leader's process had ended."
          + " Then the killed node restarts and catches up."
    })
public final class FailoverCommand extends ComparisonCommand {
  @Option(
      names = "--kills",
      paramLabel = "N",
      description = "Leader crashes per cluster (default: ${DEFAULT-VALUE}).")
  private int kills = 30;

  @Option(
      names = "--heartbeat",
      paramLabel = "MILLIS",
      description = "Heartbeat interval of both clusters (default: ${DEFAULT-VALUE}).")
  private int heartbeat = 100;

  @Option(
      names = "--election",
      paramLabel = "MILLIS",
      description = "Election timeout of both clusters (default: ${DEFAULT-VALUE}).")
  private int election = 1000;

  @Option(
      names = "--clients",
      paramLabel = "N",
      description = "Writing clients (default: ${DEFAULT-VALUE}).")
  private int clients = 6;

  @Option(
      names = "--deadline",
      paramLabel = "MILLIS",
      description = "Deadline of each put (default: ${DEFAULT-VALUE}).")
  private int deadline = 100;

  @Override
  void check() {
    requireAtLeast(1, "--kills", kills);
    requireAtLeast(1, "--heartbeat", heartbeat);
    requireAtLeast(1, "--clients", clients);
    requireAtLeast(1, "--deadline", deadline);
    if (election < 5L * heartbeat) {
      throw usageError(
          "--election %d is less than five times --heartbeat %d".formatted(election, heartbeat));
    }
  }

  @Override
  List<String> flags() {
    return List.of("--heartbeat-interval=" + heartbeat, "--election-timeout=" + election);
  }

  @Override
  FailoverReport compare(MeasuredCluster ours, MeasuredCluster theirs) {
    ours.startAfresh();
    theirs.startAfresh();
    List<Double> ourGaps = new ArrayList<>();
    List<Double> theirGaps = new ArrayList<>();
    for (int kill = 1; kill <= kills; kill++) {
      ourGaps.add(gapMillis(ours.cluster()));
      theirGaps.add(gapMillis(theirs.cluster()));
      say(
          "kill %d of %d: %,.0f ms, %s %,.0f ms",
          kill, kills, ourGaps.getLast(), theirs.side().name(), theirGaps.getLast());
    }
    return FailoverReport.of(
        new FailoverReport.Setting(
            ours.side(),
            theirs.side(),
            Runtime.getRuntime().availableProcessors(),
            kills,
            heartbeat,
            election,
            clients,
            deadline),
        ourGaps,
        theirGaps);
  }

  private double gapMillis(LocalCluster cluster) {
    ServerProcess leader = cluster.leader();
    List<ServerProcess> survivors = cluster.others(leader);
    double gap;
    try (BackgroundWriters load =
        BackgroundWriters.on(survivors, clients, Duration.ofMillis(deadline))) {
      long killNanos = System.nanoTime();
      leader.kill();
      gap = (load.acknowledgedNanosOfNext() - killNanos) / 1e6;
    }
    leader.start();
    long revision =
        LocalCluster.await("a survivor", () -> LocalCluster.status(survivors.getFirst()))
            .revision();
    LocalCluster.await(
        leader.name() + " to catch up",
        () ->
            LocalCluster.status(leader)
                .filter(NodeStatus::knowsLeader)
                .filter(status -> status.revision() >= revision));
    return gap;
  }
}

package io.quorate.cli.status;

import io.quorate.cli.ClusterCommand;
import io.quorate.cli.Concurrently;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `quorate status`.
@Command(
    name = "status",
    header = "Shows the replicas of each member.",
    description = {
      "",
      "Asks each endpoint about its own replica of a keyspace. This works without a quorum, too.",
      "",
      "The tables show one keyspace. Problems of all keyspaces are listed below them: groups"
          + " without a leader, groups in which a member lags by more than an election timeout,"
          + " replicas whose state differs, and groups whose margin is below ten. Each keyspace is"
          + " one group. The group 'cluster state' stores the members and the list of keyspaces,"
          + " and 'decision log' the outcomes of transactions.",
      "",
      "If keyspaces are on only some members, two more tables show the members and the first 20"
          + " keyspaces of 'quorate placement show', and under-replicated keyspaces are problems.",
      "",
      "  LAG                committed entries that the member knows and has not applied",
      "  SNAPSHOT           last entry in the latest snapshot, and its size",
      "  DISK               size of the log and the snapshots",
      "  BEHIND             age of the member's state, as far as it knows",
      "  LEADS              groups that the member leads, of those that it hosts",
      "  PRIORITY           preference of the member as leader",
      "  HEARD              time since the last message from the leader",
      "  BROADCAST          longest recent time in which the leader reached a majority",
      "  LEADER LOST EVERY  mean time between losses of the leader",
      "  MARGIN             ELECTION TIMEOUT divided by BROADCAST; should reach ten",
      "  VERSION            the member's release",
      "",
      "For stable leaders, BROADCAST should be far below ELECTION TIMEOUT, and that far below"
          + " LEADER LOST EVERY."
    },
    footer = {
      "",
      "Exit codes: 0 all members answered, agree on the leader, and report no problems; 1"
          + " otherwise; 64 invalid options.",
      "",
      "Examples:",
      "  quorate status --endpoints 10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379",
      "  quorate status --keyspace orders"
    })
public final class StatusCommand extends ClusterCommand {
  /// For each answer of a member.
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /// On a busy machine this command itself may need seconds until it can connect.
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      description = "Keyspace to show (default: ${DEFAULT-VALUE}).")
  private String keyspace = "default";

  public StatusCommand() {
    super(TIMEOUT);
  }

  @Override
  public Integer call() {
    List<MemberReport> reports = Versions.completed(Concurrently.map(parsedEndpoints(), this::ask));
    show(reports, StatusText::print);
    return isHealthy(reports) ? DONE : FAILED;
  }

  private MemberReport ask(Endpoint endpoint) {
    try (EtcdClient client = EtcdClient.of(endpoint, timeout())) {
      client.awaitConnection(hasTimeout() ? timeout() : CONNECT_TIMEOUT);
      return MemberReport.ask(endpoint, client, keyspace);
    } catch (EtcdException e) {
      return MemberReport.unreachable(endpoint.toString(), e.failure().message());
    } catch (IllegalArgumentException e) {
      return MemberReport.unreachable(endpoint.toString(), String.valueOf(e.getMessage()));
    }
  }

  private static boolean isHealthy(List<MemberReport> reports) {
    List<Optional<String>> leaders =
        reports.stream()
            .filter(report -> !report.lacksReplica())
            .map(report ->
                Optional.ofNullable(report.member())
                    .flatMap(member -> Optional.ofNullable(member.leader())))
            .distinct()
            .toList();
    return leaders.size() == 1
        && leaders.getFirst().isPresent()
        && ClusterProblems.of(reports).isEmpty();
  }
}

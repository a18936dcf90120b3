package io.quorate.cli.status;

import io.quorate.cli.ClusterCommand;
import io.quorate.cli.Concurrently;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `quorate status`.
@Command(
    name = "status",
    header = "Shows the problems of a cluster, and the replicas of its members.",
    description = {
      "",
      "Any one endpoint checks all members and keyspaces, also without a quorum. Its findings come"
          + " first, each with the next step. A user who is bound to a keyspace gets those of that"
          + " keyspace. 'The cluster state' stores the members, the users and the list of keyspaces,"
          + " and 'the decision log' the outcomes of transactions.",
      "",
      "The tables show each endpoint's replica of one keyspace, and where keyspaces are placed.",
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
      "Exit codes: 0 all endpoints answered, and no finding is critical or a warning; 1"
          + " otherwise; 64 invalid options.",
      "",
      "Examples:",
      "  quorate status --endpoints 10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379",
      "  quorate status --keyspace orders"
    })
public final class StatusCommand extends ClusterCommand {
  /// For each answer of a member, which waits two seconds for members that are down.
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// On a busy machine this command itself may need seconds until it can connect.
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      description = "Keyspace to show (default: that of the user or the address, usually default).")
  private @Nullable String keyspace;

  @Option(
      names = "--all",
      description = "List every finding, instead of the first ones of each kind.")
  private boolean listsAll;

  public StatusCommand() {
    super(TIMEOUT);
  }

  @Override
  public Integer call() {
    List<MemberReport> reports = Versions.completed(Concurrently.map(parsedEndpoints(), this::ask));
    show(reports, (all, out) -> StatusText.print(all, listsAll, out));
    return MemberReport.areHealthy(reports) ? DONE : FAILED;
  }

  private MemberReport ask(Endpoint endpoint) {
    try (EtcdClient client = EtcdClient.of(endpoint, timeout())) {
      client.awaitConnection(hasTimeout() ? timeout() : CONNECT_TIMEOUT);
      return MemberReport.ask(endpoint, client, Optional.ofNullable(keyspace));
    } catch (EtcdException e) {
      return MemberReport.unreachable(endpoint.toString(), e.failure().message());
    } catch (IllegalArgumentException e) {
      return MemberReport.unreachable(endpoint.toString(), String.valueOf(e.getMessage()));
    }
  }
}

package io.quorate.bench.load;

import io.quorate.bytes.Bytes;
import io.quorate.cli.Table;
import io.quorate.client.EtcdClient;
import io.quorate.client.Outcome;
import io.quorate.testkit.ServerProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Open-loop load: puts at a constant rate, each sent at its due time without waiting for earlier
/// ones, and measured from that time. Each put also belongs to a period with or without some
/// activity.
public final class OpenLoopPuts {
  private static final int CONNECTIONS = 100;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Bytes VALUE = Bytes.utf8("v".repeat(100));

  /// @param during the puts that overlapped with the activity
  public record Result(Puts without, Puts during) {}

  /// The results of some puts.
  ///
  /// @param puts the number of successful puts
  /// @param failed the number of failed puts
  public record Puts(
      long puts,
      long failed,
      double p50Millis,
      double p99Millis,
      double p999Millis,
      double longestMillis) {
    private static Puts of(LoadLoop.Tally tally) {
      LatencySample took = tally.latencies();
      return new Puts(
          took.count(),
          tally.failed(),
          took.millis(0.5),
          took.millis(0.99),
          took.millis(0.999),
          took.millis(1));
    }

    /// An empty table for these results.
    ///
    /// @param subject the heading of the first column
    public static Table table(String subject) {
      return new Table(subject, "PUTS", "FAILED", "P50", "P99", "P99.9", "LONGEST");
    }

    public void addTo(Table table, String name) {
      table.row(
          name,
          Long.toString(puts),
          Long.toString(failed),
          format(p50Millis),
          format(p99Millis),
          format(p999Millis),
          format(longestMillis));
    }

    private static String format(double millis) {
      return "%.1fms".formatted(millis);
    }
  }

  private final List<EtcdClient> connections;
  private final ActivityPeriods episodes = new ActivityPeriods(System.nanoTime());
  private final LoadLoop.Tally without = new LoadLoop.Tally();
  private final LoadLoop.Tally during = new LoadLoop.Tally();
  private final LoadLoop loop;

  private OpenLoopPuts(List<EtcdClient> connections, int rate) {
    this.connections = connections;
    this.loop =
        LoadLoop.open(
            LoadLoop.Rate.perSecond(rate),
            this::put,
            (due, isDone) -> (episodes.activeSince(due) ? during : without).ended(due, isDone));
  }

  /// Connects to all of these servers and starts writing.
  ///
  /// @param rate the puts per second
  public static OpenLoopPuts begin(List<ServerProcess> nodes, int rate) {
    List<EtcdClient> connections = new ArrayList<>();
    for (int i = 0; i < CONNECTIONS; i++) {
      connections.add(EtcdClient.of(nodes.get(i % nodes.size()).endpoint(), TIMEOUT));
      var _ = connections.getLast().put(key(i), VALUE);
    }
    return new OpenLoopPuts(connections, rate);
  }

  private static Bytes key(int connection) {
    return Bytes.utf8("steady" + connection);
  }

  /// Sets whether the activity is running from now on. At first it is not. Only one thread may call
  /// this.
  public void setActive(boolean now) {
    episodes.setActive(now, System.nanoTime());
  }

  /// Stops and waits for the missing answers.
  public Result end() throws InterruptedException {
    loop.stop().await();
    connections.forEach(EtcdClient::close);
    return new Result(Puts.of(without), Puts.of(during));
  }

  /// The number of successful puts.
  public long done() {
    return without.done() + during.done();
  }

  public long failed() {
    return without.failed() + during.failed();
  }

  private CompletableFuture<Boolean> put(long number) {
    int connection = (int) (number % connections.size());
    return connections
        .get(connection)
        .putAsync(key(connection), VALUE)
        .thenApply(Outcome.Done.class::isInstance);
  }
}

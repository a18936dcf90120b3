package io.quorate.cli.status;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorate.cli.ClusterCommand;
import io.quorate.cli.OutputFailedException;
import io.quorate.cli.StandardStream;
import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.EventListener;
import io.quorate.client.ServerEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `quorate events`.
@Command(
    name = "events",
    header = "Streams cluster events.",
    description = {
      "",
      "Prints the recent events that each member has kept, and then new ones: changes of leaders"
          + " and members, connections, disk problems, snapshots, replicas that differ. Each member"
          + " reports what it has observed itself. The command prints an error for each member that"
          + " it cannot reach. When no named member is left, it goes on with another one, and ends"
          + " when none answers.",
      "",
      "With --json, each line is one event as a JSON object."
    },
    footer = {
      "",
      "Exit codes: 0 all requested events were printed, or the reader of the output has ended; 1 no"
          + " member is reachable any more; 64 invalid options.",
      "",
      "Example:",
      "  quorate events --endpoints 10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379"
    })
public final class EventsCommand extends ClusterCommand {
  private static final Duration NAMES_TIMEOUT = Duration.ofSeconds(2);

  /// An event, for `--json`.
  ///
  /// @param groupName what the group stores; absent if unknown
  /// @param memberNames the names of the members whose IDs are in `facts`
  private record Report(
      String endpoint,
      long sequence,
      String at,
      long group,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String groupName,
      String kind,
      Map<String, Object> facts,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> memberNames) {}

  /// The number of events that are missing before the next event of this member.
  private record Gap(String endpoint, long missed) {}

  @Option(
      names = "--count",
      paramLabel = "EVENTS",
      description = "Stop after this many events (default: no limit).")
  private long count = Long.MAX_VALUE;

  private final KnownNames names = new KnownNames();
  private final CountDownLatch end = new CountDownLatch(1);
  private long shown;
  private @Nullable OutputFailedException outputFailure;

  @Override
  public Integer call() throws InterruptedException {
    requireAtLeast(1, "--count", count);
    List<EtcdClient> clients = new ArrayList<>();
    try (EtcdClient cluster =
        EtcdClient.of(parsedEndpoints(), timeoutAtMost(NAMES_TIMEOUT)).followMembers()) {
      names.refresh(cluster);
      Set<Endpoint> watched = new HashSet<>(parsedEndpoints());
      CompletableFuture<?> streams = watchAll(parsedEndpoints(), clients);
      while (!end.await(1, TimeUnit.SECONDS)) {
        if (StandardStream.OUTPUT.isAbandoned()) {
          return DONE;
        }
        if (streams.isDone()) {
          Optional<Endpoint> next = answeringMember(cluster).filter(watched::add);
          if (next.isEmpty()) {
            break;
          }
          streams = watchAll(List.of(next.get()), clients);
        }
        names.refresh(cluster);
      }
    } finally {
      clients.forEach(EtcdClient::close);
    }
    return result();
  }

  /// Completes when all streams have ended.
  private CompletableFuture<?> watchAll(List<Endpoint> endpoints, List<EtcdClient> clients) {
    List<CompletableFuture<Void>> streams = new ArrayList<>();
    for (Endpoint endpoint : endpoints) {
      EtcdClient client = EtcdClient.of(endpoint, timeout());
      clients.add(client);
      streams.add(watch(client, endpoint).whenComplete((_, failure) -> over(endpoint, failure)));
    }
    return CompletableFuture.allOf(streams.toArray(CompletableFuture<?>[]::new));
  }

  private static Optional<Endpoint> answeringMember(EtcdClient cluster) {
    try {
      var _ = cluster.members();
      return Optional.of(cluster.endpoint());
    } catch (EtcdException _) {
      return Optional.empty();
    }
  }

  /// The stream itself has no time limit. A member that does not answer delays no other one.
  private CompletableFuture<Void> watch(EtcdClient client, Endpoint endpoint) {
    return CompletableFuture.runAsync(
            () -> client.awaitConnection(timeout()), Thread::startVirtualThread)
        .thenCompose(_ -> client.watchEvents(new Printer(endpoint)));
  }

  private synchronized int result() {
    if (outputFailure != null && !outputFailure.isAbandoned()) {
      throw outputFailure;
    }
    return outputFailure != null || shown >= count ? DONE : FAILED;
  }

  private synchronized void over(Endpoint endpoint, @Nullable Throwable failure) {
    if (shown < count && outputFailure == null) {
      @Nullable Throwable cause =
          failure instanceof CompletionException ? failure.getCause() : failure;
      failed(
          endpoint
              + ": "
              + (cause == null ? "the server has closed the stream" : cause.getMessage()));
    }
  }

  private synchronized void print(Object report, String line) {
    if (shown < count && outputFailure == null) {
      try {
        showCompact(report, (_, out) -> out.println(line));
        shown++;
      } catch (OutputFailedException e) {
        outputFailure = e;
      }
      if (shown == count || outputFailure != null) {
        end.countDown();
      }
    }
  }

  private final class Printer implements EventListener {
    private final String endpoint;

    Printer(Endpoint endpoint) {
      this.endpoint = endpoint.toString();
    }

    @Override
    public void happened(ServerEvent event) {
      print(
          new Report(
              endpoint,
              event.sequence(),
              event.at().toString(),
              event.group(),
              names.group(event).orElse(null),
              event.kind(),
              event.facts(),
              names.members(event)),
          "%s  %s  %s  %s".formatted(event.at(), endpoint, subject(event), text(event)));
    }

    @Override
    public void missed(long missed) {
      print(new Gap(endpoint, missed), "%s  %d events are missing".formatted(endpoint, missed));
    }
  }

  private String subject(ServerEvent event) {
    if (event.group() == 0) {
      return "node";
    }
    return names
        .group(event)
        .map(name -> "%s (group %d)".formatted(name, event.group()))
        .orElseGet(() -> "group " + event.group());
  }

  private String text(ServerEvent event) {
    Map<String, String> members = names.members(event);
    String facts =
        event.facts().entrySet().stream()
            .map(fact -> " " + fact.getKey() + "=" + named(fact.getValue(), members))
            .collect(Collectors.joining());
    return event.kind().replace('_', ' ') + facts;
  }

  private static Object named(Object fact, Map<String, String> members) {
    if (fact instanceof List<?> several) {
      return several.stream().map(each -> named(each, members)).toList();
    }
    String name = members.get(fact.toString());
    return name == null ? fact : "%s (%s)".formatted(name, fact);
  }
}

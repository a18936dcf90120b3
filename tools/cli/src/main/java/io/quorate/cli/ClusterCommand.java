package io.quorate.cli;

import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/// The base of commands that send requests to a cluster.
public abstract class ClusterCommand extends Subcommand {
  protected static final int DONE = 0;
  protected static final int FAILED = 1;

  /// Creating a keyspace includes an election.
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  @Option(
      names = "--endpoints",
      paramLabel = "HOST:PORT,...",
      defaultValue = "${env:ETCDCTL_ENDPOINTS:-127.0.0.1:2379}",
      description = {
        "Cluster members. A command that needs only one of them uses the first that is reachable"
            + " (default: ${DEFAULT-VALUE})."
      })
  private String endpoints = "127.0.0.1:2379";

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @ArgGroup(exclusive = false, heading = "%nConnection:%n")
  private ConnectionFlags connection = new ConnectionFlags();

  protected ClusterCommand() {}

  protected final boolean json() {
    return json;
  }

  protected final <R> void show(R result, BiConsumer<R, PrintWriter> people) {
    show(json, result, people);
  }

  /// Sends a request to the cluster and prints the answer.
  protected final <A> int ask(Function<EtcdClient, A> question, BiConsumer<A, PrintWriter> people) {
    return ask(
        question,
        answer -> {
          show(answer, people);
          return DONE;
        });
  }

  /// As [#ask(Function, BiConsumer)].
  ///
  /// @param print prints the answer and returns the exit code
  protected final <A> int ask(Function<EtcdClient, A> question, ToIntFunction<A> print) {
    try (EtcdClient client = connect()) {
      return print.applyAsInt(question.apply(client));
    } catch (EtcdException | IllegalArgumentException e) {
      return failed(String.valueOf(e.getMessage()));
    }
  }

  /// A client of the cluster, which must be closed.
  ///
  /// @throws IllegalArgumentException if an endpoint cannot be the name of a host
  protected final EtcdClient connect() {
    return connect(parsedEndpoints());
  }

  /// As [#connect()], for some of the members.
  protected EtcdClient connect(List<Endpoint> members) {
    return EtcdClient.of(members, timeout());
  }

  /// How long a request may take.
  protected Duration timeout() {
    return TIMEOUT;
  }

  /// Prints the reason of a failure.
  protected final int failed(String why) {
    err().println("quorate: " + Advice.addTo(why));
    return FAILED;
  }

  protected final List<Endpoint> parsedEndpoints() {
    return endpoints(endpoints, connection);
  }
}

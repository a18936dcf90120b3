package io.quorate.simulator.server;

import io.grpc.Metadata;
import io.quorate.client.Endpoint;
import io.quorate.client.Failure;
import io.quorate.client.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// A program that uses the Java client. Its actions block.
abstract class JavaClient extends KeyspaceClient implements Wiretap {
  static final Duration TIMEOUT = Duration.ofSeconds(6);

  static final Metadata.Key<String> HISTORY = key("quorate-keyspace-history");
  private static final Metadata.Key<String> GROUP = key("quorate-keyspace-group");

  private static final Set<String> UNEXPECTED =
      Set.of("INTERNAL", "DATA_LOSS", "UNIMPLEMENTED", "ALREADY_EXISTS", "OUT_OF_RANGE");

  final SimulatedClientProcess process;

  JavaClient(ServerWorld world, long pauseMillisMax) {
    super(world, pauseMillisMax);
    this.process = world.newProcess(random, this);
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  /// The group of the keyspace that has answered.
  static long group(Metadata metadata) {
    String group = metadata.get(GROUP);
    return group == null ? SimulatedServer.DEFAULT_GROUP : Long.parseLong(group);
  }

  abstract void step();

  @Override
  final void act() {
    process.startThread(() -> {
      step();
      scheduleNext();
    });
  }

  /// All addresses at which servers run, have run or will run, in a random order.
  final List<Endpoint> nodes() {
    List<Endpoint> nodes = new ArrayList<>(world.endpoints());
    Collections.shuffle(nodes, random);
    return nodes;
  }

  /// Pauses for one of this number of calls.
  final void sometimesPause(int oneOf, long millisMax) {
    if (random.nextInt(oneOf) == 0) {
      process.await(new CompletableFuture<>(), random.nextLong(millisMax * 1_000_000));
    }
  }

  /// Requires an error that faults or dropped keyspaces can cause.
  static void requireExpected(String what, Failure failure) {
    ANSWERS_MATCH_REQUESTS.require(!UNEXPECTED.contains(failure.code()), "%s: %s", what, failure);
  }

  /// For the numbers of a run.
  static String word(Outcome<?> outcome) {
    return switch (outcome) {
      case Outcome.Done<?> _ -> "OK";
      case Outcome.Failed<?>(var failure) -> failure.code();
      case Outcome.Unknown<?> _ -> "unknown";
    };
  }
}

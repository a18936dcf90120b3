package io.quorate.verify;

import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import io.quorate.testkit.wire.Daemons;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;

/// Runs the clients of workloads, each in a thread of its own with its own connection to one node.
final class ClientThreads implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// The clients must leave processor time to the servers.
  private static final int PAUSE_MILLIS_MAX = 10;

  /// Otherwise a cluster without a leader would get very many requests.
  private static final int FAILURE_PAUSE_MILLIS = 100;

  private final List<Thread> threads = new ArrayList<>();
  private final AtomicReference<Optional<RuntimeException>> failure =
      new AtomicReference<>(Optional.empty());
  private volatile boolean over;

  /// Starts the clients of a workload at each node.
  void start(Workload workload, List<Endpoint> nodes, int clientsPerNode, long seed) {
    for (Endpoint node : nodes) {
      for (int i = 0; i < clientsPerNode; i++) {
        SplittableRandom random = new SplittableRandom(seed + threads.size());
        threads.add(Daemons.start(() -> run(workload, node, random)));
      }
    }
  }

  private void run(Workload workload, Endpoint node, SplittableRandom random) {
    try (EtcdClient connection = EtcdClient.of(node, TIMEOUT);
        Workload.Client client = workload.client(connection, random)) {
      SplittableRandom pauses = random.split(); // so that failures do not change later requests
      while (!over) {
        boolean isAnswered = client.step();
        Thread.sleep(isAnswered ? pauses.nextInt(1, PAUSE_MILLIS_MAX) : FAILURE_PAUSE_MILLIS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      failure.set(Optional.of(e));
    }
  }

  /// Stops the clients after their present requests.
  ///
  /// @throws UncheckedIOException if a history cannot be written, such as on a full disk
  /// @throws IllegalStateException if a client has failed for another reason than its requests
  @Override
  public void close() {
    over = true;
    boolean isInterrupted = false;
    for (Thread thread : threads) {
      while (thread.isAlive()) {
        try {
          thread.join();
        } catch (InterruptedException _) {
          isInterrupted = true; // but nobody may write any more when the keys are deleted
        }
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
    failure
        .get()
        .ifPresent(cause -> {
          throw cause instanceof UncheckedIOException
              ? cause
              : new IllegalStateException("a client has failed", cause);
        });
  }
}

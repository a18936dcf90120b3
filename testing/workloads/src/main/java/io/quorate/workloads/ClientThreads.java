package io.quorate.workloads;

import io.quorate.client.Endpoint;
import io.quorate.client.EtcdClient;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/// Runs the clients of workloads, each in a thread of its own with its own connection to one node.
public final class ClientThreads implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// Otherwise a cluster without a leader would get very many requests.
  private static final int FAILURE_PAUSE_MILLIS = 100;

  private final ClientProcess process;
  private final int pauseMillisMax;
  private final List<CompletableFuture<Void>> ends = new ArrayList<>();
  private final AtomicReference<Optional<RuntimeException>> failure =
      new AtomicReference<>(Optional.empty());
  private volatile boolean over;

  ClientThreads(ClientProcess process, int pauseMillisMax) {
    this.process = process;
    this.pauseMillisMax = pauseMillisMax;
  }

  /// Starts the clients of a workload.
  void start(Workload workload, List<Endpoint> nodes, long seed) {
    for (int i = 0; i < workload.clients(nodes.size()); i++) {
      Endpoint node = nodes.get(i % nodes.size());
      SplittableRandom random = new SplittableRandom(seed + ends.size());
      CompletableFuture<Void> end = new CompletableFuture<>();
      ends.add(end);
      process.startThread(() -> {
        try {
          run(workload, node, random);
        } finally {
          end.complete(null);
        }
      });
    }
  }

  private void run(Workload workload, Endpoint node, SplittableRandom random) {
    try (EtcdClient connection = process.environment().client(List.of(node), TIMEOUT);
        Workload.Client client = workload.client(connection, random)) {
      SplittableRandom pauses = random.split(); // so that failures do not change later requests
      int millisMax = workload.pauseMillisMax(pauseMillisMax);
      while (!over) {
        boolean isAnswered = client.step();
        process.pause(isAnswered ? pauses.nextInt(1, millisMax) : FAILURE_PAUSE_MILLIS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      failure.set(Optional.of(e));
    }
  }

  /// Stops the clients after their present requests. It waits for that even if it is interrupted:
  /// nobody may write any more when the keys are deleted.
  ///
  /// @throws UncheckedIOException if a history cannot be written, such as on a full disk
  /// @throws IllegalStateException if a client has failed for another reason than its requests
  @Override
  public void close() {
    over = true;
    ends.forEach(process.environment()::join);
    failure
        .get()
        .ifPresent(cause -> {
          throw cause instanceof UncheckedIOException
              ? cause
              : new IllegalStateException("a client has failed", cause);
        });
  }
}

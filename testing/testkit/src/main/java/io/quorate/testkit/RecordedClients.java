package io.quorate.testkit;

import io.quorate.bytes.Bytes;
import io.quorate.checker.History;
import io.quorate.checker.HistoryRecorder;
import io.quorate.checker.Limit;
import io.quorate.checker.Nil;
import io.quorate.checker.Verdict;
import io.quorate.checker.order.Linearizable;
import io.quorate.checker.specification.KeyValue;
import io.quorate.checker.specification.NilResult;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.Found;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.client.Written;
import io.quorate.testkit.wire.Daemons;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/// Clients that read and write a few keys through all nodes of a cluster, and record their history
/// for the checker.
public final class RecordedClients implements AutoCloseable {
  private static final int CLIENTS_PER_NODE = 2;
  private static final int KEYS = 5;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration PAUSE = Duration.ofMillis(4);
  private static final Linearizable MODEL =
      new Linearizable(new KeyValue(Nil.NIL, NilResult.ABSENT));

  private final String keyspace;
  private final String prefix;
  private final HistoryRecorder history = new HistoryRecorder(System::nanoTime);
  private final AtomicInteger values = new AtomicInteger();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean over;

  private RecordedClients(String keyspace, String prefix) {
    this.keyspace = keyspace;
    this.prefix = prefix;
  }

  /// Starts the clients.
  ///
  /// @param prefix the prefix of the keys, which no other client uses
  public static RecordedClients start(List<ServerProcess> nodes, String prefix) {
    return start(nodes, "default", prefix);
  }

  /// As [#start(List, String)], in any keyspace.
  public static RecordedClients start(List<ServerProcess> nodes, String keyspace, String prefix) {
    RecordedClients clients = new RecordedClients(keyspace, prefix);
    for (ServerProcess node : nodes) {
      for (int i = 0; i < CLIENTS_PER_NODE; i++) {
        SplittableRandom random = new SplittableRandom(clients.threads.size());
        clients.threads.add(Daemons.start(() -> clients.work(node, random)));
      }
    }
    return clients;
  }

  private void work(ServerProcess node, RandomGenerator random) {
    try (EtcdClient connection = EtcdClient.of(node.endpoint(), TIMEOUT)) {
      EtcdClient client = connection.inKeyspace(keyspace);
      long process = history.newProcess();
      while (!over) {
        String key = "r" + random.nextInt(KEYS);
        boolean known =
            random.nextInt(3) > 0 ? get(client, process, key) : put(client, process, key);
        if (!known) {
          process = history.newProcess();
        }
        Thread.sleep(PAUSE.toMillis());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// A failed read is recorded as failed, since it has no effect.
  private boolean get(EtcdClient client, long process, String key) {
    history.call(process, "get", key);
    try {
      Found found = client.get(Bytes.utf8(prefix + key), ReadLevel.LINEARIZABLE);
      Object value =
          found.keyValues().stream()
              .findFirst()
              .<Object>map(kv -> kv.value().toUtf8())
              .orElse(Nil.NIL);
      history.ok(process, "get", value);
    } catch (EtcdException e) {
      history.failed(process, "get");
    }
    return true;
  }

  private boolean put(EtcdClient client, long process, String key) {
    String value = "v" + values.incrementAndGet(); // no value is written twice
    history.call(process, "put", List.of(key, value));
    Outcome<Written> outcome = client.put(Bytes.utf8(prefix + key), Bytes.utf8(value));
    if (outcome instanceof Outcome.Unknown) {
      history.unknown(process, "put");
      return false;
    }
    if (outcome instanceof Outcome.Done) {
      history.ok(process, "put", Nil.NIL);
    } else {
      history.failed(process, "put");
    }
    return true;
  }

  /// The number of successful reads and writes.
  public int answers() {
    return Math.toIntExact(history.answers());
  }

  /// Stops the clients after their current requests.
  @Override
  public void close() {
    over = true;
    for (Thread thread : threads) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// As [#requireLinearizable(HistoryRecorder)]. Call it after [#close].
  public void requireLinearizable() {
    requireLinearizable(history);
  }

  /// Checks that a history of `get` and `put` is linearizable, if no key exists at first.
  ///
  /// @throws CheckFailedException if it is not, or if the checker reached a limit. The message
  ///   names a file with the history
  @SuppressWarnings("exports") // only our own tests use it
  public static void requireLinearizable(HistoryRecorder history) {
    History all = history.toHistory();
    Verdict verdict = MODEL.check(all, Limit.ordinary());
    if (verdict instanceof Verdict.Violated violated) {
      throw new CheckFailedException(
          "the history of the clients is not linearizable: " + violated.counterExample().why(),
          violated.counterExample().timeLine() + "\n" + keep(all));
    }
    if (verdict instanceof Verdict.Undecided undecided) {
      throw new CheckFailedException(
          "the checker ordered %d of %d operations and then reached %s"
              .formatted(undecided.ordered(), undecided.operations(), undecided.limit()),
          keep(all));
    }
  }

  /// Writes a history to a file and returns a hint how to check it.
  private static String keep(History history) {
    try {
      Path file = Files.createTempFile("quorate-history-", ".jsonl");
      Files.write(file, JsonLines.of(history));
      return "To check the history again:%n  quorate check --model linearizable:kv --initial nil %s"
          .formatted(file);
    } catch (IOException e) {
      return "The history could not be written: " + e;
    }
  }
}

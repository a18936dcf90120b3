package io.quorate.workloads;

import io.quorate.bytes.Bytes;
import io.quorate.client.Deleted;
import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import io.quorate.client.KeyValue;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.client.Written;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/// Clients put elements into a queue, each as a key, and take the oldest: they delete it if nobody
/// else has.
final class Queues extends Histories {
  /// Then the next queue begins, so that a search for an order stays short.
  private static final int ELEMENTS_MAX = 50;

  private final String prefix;
  private final AtomicInteger elements = new AtomicInteger();

  Queues(Setup setup) {
    super(setup.name(), "linearizable:fifo-queue", null, setup.newHistory());
    this.prefix = setup.prefix();
  }

  @Override
  public Client client(EtcdClient connection, RandomGenerator random) {
    return new Client() {
      private long process = history.newProcess();

      @Override
      public boolean step() {
        return random.nextBoolean() ? enqueue() : dequeue(elements.get() / ELEMENTS_MAX);
      }

      private boolean enqueue() {
        int element = elements.getAndIncrement();
        List<Integer> value = List.of(element / ELEMENTS_MAX, element);
        history.call(process, "enqueue", value);
        Outcome<Written> outcome =
            connection.put(Bytes.utf8(folder(element / ELEMENTS_MAX) + element), Bytes.utf8("x"));
        process = history.ended(process, "enqueue", outcome, value);
        return outcome instanceof Outcome.Done<Written>;
      }

      private boolean dequeue(int queue) {
        history.call(process, "dequeue", Arrays.asList(queue, null));
        Optional<KeyValue> oldest;
        try {
          oldest =
              connection
                  .getPrefix(Bytes.utf8(folder(queue)), ReadLevel.LINEARIZABLE)
                  .keyValues()
                  .stream()
                  .min(Comparator.comparingLong(KeyValue::createRevision));
        } catch (EtcdException _) {
          history.failed(process, "dequeue");
          return false;
        }
        if (oldest.isEmpty()) {
          history.ok(process, "dequeue", Arrays.asList(queue, null));
          return true;
        }
        KeyValue taken = oldest.get();
        Outcome<Deleted> outcome = connection.deleteIfUnchanged(taken.key(), taken.modRevision());
        int element = Integer.parseInt(taken.key().toUtf8().substring(folder(queue).length()));
        process = history.ended(process, "dequeue", outcome, List.of(queue, element));
        return outcome instanceof Outcome.Done<Deleted>;
      }
    };
  }

  private String folder(int queue) {
    return "%s%d/".formatted(prefix, queue);
  }
}

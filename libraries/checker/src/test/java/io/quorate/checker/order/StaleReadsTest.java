package io.quorate.checker.order;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.checker.History;
import io.quorate.checker.Limit;
import io.quorate.checker.Nil;
import io.quorate.checker.Verdict;
import io.quorate.checker.specification.KeyValue;
import io.quorate.checker.specification.NilResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Histories as ZooKeeper's clients have them: writes go into one log, and each client reads a
/// prefix of it that contains its own writes. Now and then clients stall, and give up a write that
/// may still take effect.
class StaleReadsTest {
  private static final int CLIENTS = 3;
  private static final int KEYS = 3;
  private static final int OPERATIONS = 4_000;
  private static final double TIMEOUT = 5_000;

  private final Sequential model = new Sequential(new KeyValue(0, NilResult.ABSENT));

  @Test
  void long_histories_with_stalled_clients_are_decided() {
    for (int seed = 0; seed < 35; seed++) {
      assertThat(model.check(new Run(seed).history(), Limit.ordinary()))
          .as("seed %d", seed)
          .isInstanceOf(Verdict.Holds.class);
    }
  }

  @Test
  void writes_may_take_effect_against_the_order_of_time() {
    History.Builder history = new History.Builder();
    history.call(1, "put", List.of(0, 1)).ok(1, "put", Nil.NIL);
    history.call(2, "put", List.of(0, 2)).ok(2, "put", Nil.NIL);
    history.call(3, "get", 0).ok(3, "get", 2);
    history.call(3, "get", 0).ok(3, "get", 1);

    assertThat(model.check(history.build(), Limit.ordinary())).isInstanceOf(Verdict.Holds.class);
  }

  private record Event(double time, Runnable action) {}

  /// @param client [#CLIENTS] for all of them
  private record Stall(double from, double until, int client) {}

  private record Write(int key, int value) {}

  /// Times are milliseconds.
  private static final class Run {
    private final Random random;
    private final History.Builder history = new History.Builder();
    private final PriorityQueue<Event> events =
        new PriorityQueue<>(Comparator.comparingDouble(Event::time));
    private final List<Stall> stalls = new ArrayList<>();
    private final List<Write> log = new ArrayList<>();
    private double now;
    private int calls;
    private int processes;

    Run(int seed) {
      random = new Random(seed);
    }

    History history() {
      for (int i = random.nextInt(1, 25); i > 0; i--) {
        double from = random.nextDouble(OPERATIONS * 30);
        double length = oneOf(1_000, 4_500, 9_000, 60_000) * random.nextDouble(0.5, 1);
        stalls.add(new Stall(from, from + length, random.nextInt(CLIENTS + 1)));
      }
      for (int client = 0; client < CLIENTS; client++) {
        after(random.nextDouble(), new Process(client)::call);
      }
      while (!events.isEmpty()) {
        Event event = events.remove();
        now = event.time();
        event.action().run();
      }
      return history.build();
    }

    private void after(double delay, Runnable action) {
      events.add(new Event(now + delay, action));
    }

    private int oneOf(int... values) {
      return values[random.nextInt(values.length)];
    }

    private final class Process {
      private final int number = processes++;
      private final int client;
      private int seen = log.size();

      Process(int client) {
        this.client = client;
      }

      void call() {
        if (++calls > OPERATIONS) {
          return;
        }
        int key = random.nextInt(KEYS);
        if (random.nextInt(3) == 0) {
          write(new Write(key, calls));
        } else {
          read(key);
        }
      }

      private void write(Write write) {
        history.call(number, "put", List.of(write.key(), write.value()));
        double there = travel(now);
        double back = travel(now + there);
        boolean isAnswered = there + back < TIMEOUT;
        if (isAnswered || random.nextInt(10) < 7) {
          after(there, () -> apply(write));
        }
        if (isAnswered) {
          after(there + back, () -> answer("put", Nil.NIL));
        } else {
          after(TIMEOUT, this::giveUp);
        }
      }

      private void apply(Write write) {
        log.add(write);
        seen = log.size();
      }

      private void read(int key) {
        history.call(number, "get", key);
        if (stalledFor(now) == 0) {
          seen = Math.max(seen, log.size() - oneOf(0, 0, 1, 2, 8, 100));
        }
        int value =
            log.subList(0, seen).stream()
                .filter(write -> write.key() == key)
                .map(Write::value)
                .reduce(0, (earlier, later) -> later);
        after(20 * random.nextExponential(), () -> answer("get", value));
      }

      private void answer(String name, Object result) {
        history.ok(number, name, result);
        after(10 * random.nextExponential(), this::call);
      }

      private void giveUp() {
        history.unknown(number, "put");
        after(oneOf(100, 3_000, 60_000), new Process(client)::call);
      }

      private double travel(double start) {
        int slowness = random.nextInt(11) == 0 ? oneOf(20, 20, 100) : 1;
        return stalledFor(start) + 30 * slowness * random.nextExponential();
      }

      private double stalledFor(double time) {
        return stalls.stream()
            .filter(stall -> stall.client() == client || stall.client() == CLIENTS)
            .filter(stall -> stall.from() <= time && time < stall.until())
            .mapToDouble(stall -> stall.until() - time)
            .max()
            .orElse(0);
      }
    }
  }
}

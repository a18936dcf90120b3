package io.quorate.transaction;

import static io.quorate.transaction.LiveCluster.NORTH;
import static io.quorate.transaction.LiveCluster.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.kv.UnavailableValueException;
import io.quorate.protocol.NodeId;
import io.quorate.runtime.LiveNode;
import io.quorate.testsupport.SlowTest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Programs that use transactions on three nodes with real disks and sockets.
@Timeout(120)
class LiveTransactionsTest {
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes B = Bytes.utf8("b");
  private static final Bytes C = Bytes.utf8("c");

  @TempDir private Path folder;

  private LiveCluster cluster;
  private Transactions transactions;

  @BeforeEach
  void start() throws Exception {
    cluster = new LiveCluster(folder);
    transactions = cluster.nodes().getFirst().transactions();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static Bytes number(int number) {
    return Bytes.utf8(String.valueOf(number));
  }

  private static int number(Optional<Bytes> value) {
    return value.map(bytes -> Integer.parseInt(bytes.toUtf8())).orElse(0);
  }

  private static void add(
      Transactions.Attempt attempt, String keyspace, Bytes key, int difference) {
    attempt.put(keyspace, key, number(number(attempt.get(keyspace, key)) + difference));
  }

  /// Servers subtract the times in the status of a replica from it.
  @Test
  void a_scheduler_has_the_time_of_its_node() {
    LiveNode node = cluster.firstNode();
    long before = node.now();
    assertThat(new NodeScheduler(node).nanoTime()).isBetween(before, node.now());
  }

  @Test
  void a_transaction_sees_its_own_writes_and_leaves_them_in_all_keyspaces() {
    transactions.run(attempt -> {
      attempt.put(NORTH, A, number(1));
      attempt.put(NORTH, B, number(1));
      attempt.put(SOUTH, A, number(1));
      attempt.delete(NORTH, B);
      assertThat(attempt.get(NORTH, A)).contains(number(1));
      assertThat(attempt.get(NORTH, B)).isEmpty();
      return attempt.range(NORTH, A, C);
    });
    assertThat(
            cluster
                .nodes()
                .get(1)
                .transactions()
                .<List<Object>>run(attempt ->
                    List.of(
                        attempt.range(NORTH, A, C), attempt.get(SOUTH, A), attempt.get(SOUTH, B)))
                .toString())
        .isEqualTo("[{a=1}, Optional[1], Optional.empty]");
  }

  @Test
  void a_range_has_the_own_writes_whatever_its_end_is() {
    Bytes zero = Bytes.wrap(new byte[1]);
    transactions.run(attempt -> {
      attempt.put(NORTH, A, number(1));
      attempt.put(NORTH, B, number(1));
      return true;
    });
    transactions.run(attempt -> {
      attempt.delete(NORTH, A);
      attempt.put(NORTH, B, number(2));
      attempt.put(NORTH, C, number(3));
      assertThat(attempt.range(NORTH, zero, zero)).as("all keys").hasToString("{b=2, c=3}");
      assertThat(attempt.range(NORTH, C, zero)).as("no end").hasToString("{c=3}");
      assertThat(attempt.range(NORTH, B, Bytes.EMPTY)).as("one key").hasToString("{b=2}");
      assertThat(attempt.range(NORTH, B, C)).hasToString("{b=2}");
      assertThat(attempt.range(NORTH, C, A)).as("the end is before the key").isEmpty();
      return true;
    });
  }

  @Test
  void the_next_attempt_reads_the_changed_value() {
    List<String> attempts = new ArrayList<>();
    transactions.run(attempt -> {
      StringBuilder found = new StringBuilder();
      for (int key = 0; key < 5; key++) {
        found.append(number(attempt.get(SOUTH, number(key))));
      }
      found.append(attempt.range(NORTH, A, C));
      if (attempts.isEmpty()) {
        transactions.run(other -> {
          other.put(SOUTH, number(3), number(7));
          other.put(NORTH, B, number(8));
          return true;
        });
      }
      attempt.put(NORTH, A, number(1));
      return attempts.add(found.toString());
    });
    assertThat(attempts).containsExactly("00000{}", "00070{b=8}");
  }

  /// The writer commits during each attempt, unless it has to wait for it.
  @Test
  void a_slow_transaction_of_few_keys_is_committed_although_others_write_them_all_the_time() {
    transactions.run(attempt -> {
      int before = number(attempt.get(NORTH, A));
      CompletableFuture<Boolean> other =
          CompletableFuture.supplyAsync(
              () ->
                  transactions.run(write -> {
                    add(write, NORTH, A, 1);
                    return true;
                  }),
              Thread::startVirtualThread);
      var _ = other.completeOnTimeout(false, 300, TimeUnit.MILLISECONDS).join();
      attempt.put(SOUTH, A, number(before));
      return true;
    });
    assertThat(transactions.<Boolean>run(attempt -> attempt.get(SOUTH, A).isPresent())).isTrue();
  }

  /// It would hold up others in each attempt, and never be committed.
  @SlowTest
  @Test
  void a_transaction_that_takes_longer_than_its_reservation_gets_no_other_one() {
    List<Duration> waits = new ArrayList<>();
    transactions.run(attempt -> {
      for (int key = 0; key < 5; key++) {
        var _ = attempt.get(SOUTH, number(key));
      }
      if (waits.size() < 3) {
        long begun = System.nanoTime();
        transactions.run(other -> {
          other.put(SOUTH, number(3), number(7));
          return true;
        });
        waits.add(Duration.ofNanos(System.nanoTime() - begun));
        LockSupport.parkNanos(Duration.ofMillis(500).toNanos()); // longer, not just as long
      }
      return true;
    });
    assertThat(waits.get(1)).isGreaterThan(Duration.ofMillis(2500));
    assertThat(waits.get(2)).isLessThan(Duration.ofMillis(2500));
  }

  private void putBoth(int value) {
    transactions.run(attempt -> {
      attempt.put(NORTH, A, number(value));
      attempt.put(SOUTH, A, number(value));
      return true;
    });
  }

  @Test
  void an_exception_reaches_the_caller_only_if_all_that_was_read_was_valid_at_one_moment() {
    putBoth(1);
    List<String> attempts = new ArrayList<>();
    Transactions.Body<Integer> body =
        attempt -> {
          int north = number(attempt.get(NORTH, A));
          if (attempts.isEmpty()) {
            putBoth(2);
          }
          attempts.add(north + "" + number(attempt.get(SOUTH, A)));
          throw new IllegalStateException(attempts.getLast());
        };
    assertThatThrownBy(() -> transactions.run(body))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("22");
    assertThat(attempts).containsExactly("12", "22");
  }

  /// Its file is damaged on this node, and the value is being fetched from another one.
  @Test
  void a_transaction_begins_again_if_a_value_cannot_be_read_at_present() {
    putBoth(1);
    TransactionNode node = cluster.nodes().getFirst();
    AtomicInteger reads = new AtomicInteger();
    Participants repairing =
        new Participants() {
          @Override
          public Optional<Participant> find(String name) {
            if (reads.getAndIncrement() == 0) {
              throw new UnavailableValueException("planned", new IOException());
            }
            return node.find(name);
          }

          @Override
          public List<Participant> all() {
            return node.all();
          }

          @Override
          public boolean isDropped(NodeId participant) {
            return false;
          }
        };
    Optional<Bytes> found =
        new Transactions(node.coordinator(), repairing).run(attempt -> attempt.get(NORTH, A));
    assertThat(found).contains(number(1));
    assertThat(reads).hasValue(2);
  }

  @Test
  void a_transaction_is_not_committed_if_its_body_ignores_a_failed_read() {
    assertThatThrownBy(() ->
            transactions.run(attempt -> {
              try {
                attempt.get("nowhere", A);
              } catch (RuntimeException _) {
                attempt.put(NORTH, A, number(1));
              }
              return true;
            }))
        .isInstanceOf(TransactionFailedException.class)
        .hasMessageContaining("there is no keyspace nowhere");
    assertThat(transactions.<Optional<Bytes>>run(attempt -> attempt.get(NORTH, A))).isEmpty();
  }

  @Test
  void a_transaction_with_a_key_takes_effect_once_whichever_node_repeats_it() {
    Transactions.Body<Bytes> deposit =
        attempt -> {
          add(attempt, SOUTH, A, 5);
          return attempt.get(SOUTH, A).orElseThrow();
        };

    for (TransactionNode node : cluster.nodes()) {
      assertThat(node.transactions().runOnce(NORTH, B, deposit)).isEqualTo(number(5));
    }
    assertThat(transactions.runOnce(NORTH, C, deposit)).isEqualTo(number(10));
  }

  @Test
  void a_refused_transaction_throws_the_reason() {
    assertThatThrownBy(() -> transactions.run(attempt -> attempt.get("nowhere", A)))
        .isInstanceOf(TransactionFailedException.class)
        .hasMessageContaining("there is no keyspace nowhere");
  }

  @Test
  void transfers_keep_the_total_while_a_node_stops() throws Exception {
    transactions.run(attempt -> {
      attempt.put(NORTH, A, number(1000));
      attempt.put(SOUTH, A, number(1000));
      return true;
    });
    try (ExecutorService tellers = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> all = new ArrayList<>();
      CompletableFuture<Void> halfway = new CompletableFuture<>();
      List<TransactionNode> stay = cluster.nodes().subList(0, 2);
      for (int teller = 0; teller < 4; teller++) {
        SplittableRandom random = new SplittableRandom(teller);
        all.add(
            tellers.submit(() -> {
              for (int i = 0; i < 20; i++) {
                int amount = random.nextInt(20) - 10;
                stay.get(i % 2)
                    .transactions()
                    .run(attempt -> {
                      add(attempt, NORTH, A, -amount);
                      add(attempt, SOUTH, A, amount);
                      return true;
                    });
                if (i == 10) {
                  halfway.complete(null);
                }
              }
            }));
      }
      halfway.join();
      cluster.stopOne();
      for (Future<?> each : all) {
        each.get();
      }
    }
    assertThat(
            transactions.<Integer>run(
                attempt -> number(attempt.get(NORTH, A)) + number(attempt.get(SOUTH, A))))
        .isEqualTo(2000);
  }
}

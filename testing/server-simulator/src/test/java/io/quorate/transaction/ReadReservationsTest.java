package io.quorate.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.checker.History;
import io.quorate.checker.Limit;
import io.quorate.checker.Nil;
import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import io.quorate.checker.order.Linearizable;
import io.quorate.checker.specification.Specification;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.RangeResult;
import io.quorate.kv.ReadSetEntry;
import io.quorate.kv.TransactionPart;
import io.quorate.runtime.Outcome;
import io.quorate.simulator.world.World;
import io.quorate.testsupport.SlowTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Reads of a whole keyspace in which a transaction is always prepared: each of many clients has
/// its own key, and begins the next transaction when the last one has ended.
class ReadReservationsTest {
  private static final int CLIENTS = 24;
  private static final KvOperation.Range ALL =
      new KvOperation.Range(Bytes.utf8("a"), Bytes.utf8("z"));

  @AutoClose
  private final TransactionNodes cluster = new TransactionNodes(3, 3, TransactionNodes.OPTIONS);

  private final World world = cluster.world;
  private final List<Duration> reads = new ArrayList<>();
  private final List<Duration> commits = new ArrayList<>();
  private int failures;

  private static Duration longest(List<Duration> times) {
    return times.stream().max(Duration::compareTo).orElseThrow();
  }

  private TransactionNodes.Host process(int client) {
    return cluster.running().get(client % 3);
  }

  private void write(int client) {
    Bytes value = Bytes.utf8("" + commits.size());
    TransactionPart work =
        TransactionNodes.writing(new Command.Put(Bytes.utf8("k" + client), value));
    long begun = world.time().toNanos();
    process(client)
        .coordinator()
        .commit(
            Transaction.of(Map.of("north", work, "south", work)),
            result -> {
              failures += result instanceof TransactionResult.Committed ? 0 : 1;
              commits.add(Duration.ofNanos(world.time().toNanos() - begun));
              world.after(0, () -> write(client));
            });
  }

  private void read(int reader) {
    long begun = world.time().toNanos();
    process(reader)
        .keyspace("north")
        .<RangeResult>read(
            ALL,
            store -> store.range(ALL),
            outcome -> {
              failures += outcome instanceof Outcome.Done ? 0 : 1;
              reads.add(Duration.ofNanos(world.time().toNanos() - begun));
              world.after(0, () -> read(reader));
            });
  }

  @SlowTest
  @Test
  void a_read_of_many_keys_waits_for_few_transactions_and_delays_others_no_longer() {
    for (int client = 0; client < CLIENTS; client++) {
      write(client);
    }
    world.advance(Duration.ofMillis(500));
    Duration undisturbed = longest(commits);
    int before = commits.size();
    for (int reader = 0; reader < 3; reader++) {
      read(reader);
    }
    world.advance(Duration.ofMillis(500));
    assertThat(failures).isZero();
    assertThat(reads).hasSizeGreaterThan(20);
    assertThat(longest(reads)).isLessThan(undisturbed.multipliedBy(4));
    assertThat(longest(commits)).isLessThan(undisturbed.multipliedBy(4));
    assertThat(commits.size() - before).as("commits beside reads").isGreaterThan(before / 4);
  }

  // ---- transactions that read key by key

  /// Reads the clients' keys in both keyspaces one by one, as a client does, and then commits.
  private final class KeyByKey {
    private final List<KvOperation.Write> writes;

    /// The time between the reads and the commit of an attempt with a reservation.
    private final Duration pause;

    private SortedMap<String, List<ReadSetEntry>> seen = new TreeMap<>();
    private SortedMap<String, List<String>> values = new TreeMap<>();
    private int aborts;
    private long aborted;
    private Optional<Duration> again = Optional.empty();

    KeyByKey(List<KvOperation.Write> writes, Duration pause) {
      this.writes = writes;
      this.pause = pause;
    }

    void begin() {
      seen = new TreeMap<>(Map.of("north", new ArrayList<>(), "south", new ArrayList<>()));
      values = new TreeMap<>(Map.of("north", new ArrayList<>(), "south", new ArrayList<>()));
      read(0);
    }

    private void read(int number) {
      if (number == 2 * CLIENTS) {
        process(0).coordinator().commit(transaction(), this::ended);
        return;
      }
      String keyspace = number < CLIENTS ? "north" : "south";
      KvOperation.Range key = new KvOperation.Range(Bytes.utf8("k" + number % CLIENTS));
      process(0)
          .keyspace(keyspace)
          .<RangeResult>read(
              key,
              store -> store.range(key),
              outcome -> {
                if (outcome instanceof Outcome.Done(KvResponse.Range response, _)) {
                  found(keyspace, key.key(), response);
                }
                world.after(Duration.ofMillis(1).toNanos(), () -> read(number + 1));
              });
    }

    private void found(String keyspace, Bytes key, KvResponse.Range response) {
      Objects.requireNonNull(seen.get(keyspace)).add(ReadSetEntry.of(key, response));
      Objects.requireNonNull(values.get(keyspace))
          .add(response.kvs().isEmpty() ? "" : response.kvs().getFirst().value().toUtf8());
    }

    private Transaction transaction() {
      SortedMap<String, TransactionPart> parts = new TreeMap<>();
      seen.forEach((keyspace, each) -> parts.put(keyspace, new TransactionPart(each, writes)));
      return Transaction.of(parts);
    }

    private void ended(TransactionResult result) {
      if (result instanceof TransactionResult.Committed) {
        assertThat(values.get("north")).isEqualTo(values.get("south"));
        again = Optional.of(Duration.ofNanos(world.time().toNanos() - aborted));
        return;
      }
      aborted = aborts++ == 0 ? world.time().toNanos() : aborted;
      assertThat(result)
          .isInstanceOf(TransactionResult.Aborted.class)
          .asString()
          .contains("Conflicting");
      process(0).coordinator().readAgain(transaction(), () -> false, this::beginAgain);
    }

    private void beginAgain(Optional<ReadAgainResult> reread) {
      seen.values().forEach(List::clear);
      values.values().forEach(List::clear);
      reread
          .orElseThrow()
          .ranges()
          .forEach((keyspace, found) -> {
            for (int i = 0; i < CLIENTS; i++) {
              found(keyspace, Bytes.utf8("k" + i), found.get(i));
            }
          });
      world.after(
          pause.toNanos(),
          () ->
              process(0)
                  .coordinator()
                  .commitReserved(transaction(), reread.orElseThrow().reservation(), this::ended));
    }
  }

  @SlowTest
  @Test
  void a_transaction_that_reads_many_keys_one_by_one_commits_despite_concurrent_writers() {
    for (int client = 0; client < CLIENTS; client++) {
      write(client);
    }
    world.advance(Duration.ofMillis(100));
    Duration undisturbed = longest(commits);
    int before = commits.size();
    KvOperation.Write total = new Command.Put(Bytes.utf8("total"), Bytes.utf8("1"));
    for (List<KvOperation.Write> writes :
        List.<List<KvOperation.Write>>of(List.of(), List.of(total))) {
      KeyByKey transaction = new KeyByKey(writes, Duration.ofMillis(1));
      transaction.begin();
      world.await("it is committed", Duration.ofSeconds(1), () -> transaction.again.isPresent());
      assertThat(transaction.aborts).isPositive();
      assertThat(transaction.again.orElseThrow()).isLessThan(undisturbed.multipliedBy(6));
    }
    assertThat(longest(commits)).isLessThan(undisturbed.multipliedBy(4));
    assertThat(commits.size()).as("commits meanwhile").isGreaterThan(before);
  }

  @SlowTest
  @Test
  void a_transaction_of_two_seconds_commits_at_the_second_attempt() {
    for (int client = 0; client < CLIENTS; client++) {
      write(client);
    }
    KeyByKey transaction = new KeyByKey(List.of(), Duration.ofSeconds(2));
    transaction.begin();
    world.await("it is committed", Duration.ofSeconds(5), () -> transaction.again.isPresent());
    assertThat(transaction.aborts).isEqualTo(1);
    assertThat(failures).isZero();
  }

  @SlowTest
  @Test
  void the_reservation_of_a_lost_client_expires() {
    TransactionPart seen = TransactionNodes.reading(TransactionNodes.absent("k0"));
    List<ReadAgainResult> rereads = new ArrayList<>();
    process(0)
        .coordinator()
        .readAgain(
            Transaction.of(Map.of("north", seen)),
            () -> false,
            reread -> rereads.add(reread.orElseThrow()));
    world.await("it is read", Duration.ofMillis(100), () -> !rereads.isEmpty());
    world.advance(Duration.ofMillis(50));
    write(0); // at the member that holds the reservation
    write(1); // another key
    write(CLIENTS); // likewise
    world.advance(Duration.ofMillis(500));
    assertThat(longest(commits)).as("of other keys").isLessThan(Duration.ofMillis(100));
    world.advance(Duration.ofMillis(2700));
    assertThat(longest(commits)).isBetween(Duration.ofMillis(2800), Duration.ofMillis(3100));
    assertThat(failures).isZero();
  }

  // ---- consistency

  /// @param keyspaces in which the keys have these values, or get them
  private record Access(List<String> keyspaces, Map<String, Integer> values) {}

  /// All keyspaces are one object.
  private record Keys() implements Specification<Map<String, Integer>> {
    @Override
    public Map<String, Integer> initial() {
      return Map.of();
    }

    @Override
    public Optional<Map<String, Integer>> apply(Map<String, Integer> state, Operation operation) {
      Access access = (Access) operation.argument();
      if (readsOnly(operation)) {
        return state.equals(access.values) ? Optional.of(state) : Optional.empty();
      }
      Map<String, Integer> after = new HashMap<>(state);
      after.putAll(access.values);
      return Optional.of(after);
    }

    @Override
    public boolean readsOnly(Operation operation) {
      return operation.name().equals("read");
    }
  }

  private final SplittableRandom random = new SplittableRandom(1);
  private final List<Operation> history = new ArrayList<>();
  private int place;
  private boolean closing;

  /// Writes the same value to its key in both keyspaces. Its coordinator is slow, and ignores
  /// reservations.
  private void writeNumber(int client, int number) {
    int called = place++;
    String key = "k" + client;
    TransactionPart work =
        TransactionNodes.writing(new Command.Put(Bytes.utf8(key), Bytes.utf8("" + number)));
    TransactionNodes.Host process = process(client);
    process.delayOutcomes("north", Duration.ofMillis(random.nextInt(20)));
    process.delayOutcomes("south", Duration.ofMillis(random.nextInt(20)));
    process
        .coordinator()
        .commit(
            Transaction.of(Map.of("north", work, "south", work)),
            result -> {
              if (result instanceof TransactionResult.Committed) {
                Access access = new Access(List.of("north", "south"), Map.of(key, number));
                history.add(new Operation(client, "write", access, Nil.NIL, called, place++));
              } else {
                assertThat(result).as("locked still").isInstanceOf(TransactionResult.Aborted.class);
              }
              if (!closing) {
                world.after(0, () -> writeNumber(client, number + 1));
              }
            });
  }

  private void readNumbers(int reader, String keyspace) {
    int called = place++;
    process(reader)
        .keyspace(keyspace)
        .<RangeResult>read(
            ALL,
            store -> store.range(ALL),
            outcome -> {
              if (outcome instanceof Outcome.Done(KvResponse.Range found, _)) {
                Map<String, Integer> values = new HashMap<>();
                found
                    .kvs()
                    .forEach(
                        kv -> values.put(kv.key().toUtf8(), Integer.parseInt(kv.value().toUtf8())));
                Access access = new Access(List.of(keyspace), values);
                history.add(
                    new Operation(CLIENTS + reader, "read", access, Nil.NIL, called, place++));
              }
              if (!closing) {
                world.after(0, () -> readNumbers(reader, keyspace));
              }
            });
  }

  /// Also without reservations, as with members of an older release.
  @SlowTest
  @Test
  void reads_of_two_keyspaces_see_transactions_in_one_order() {
    for (int client = 0; client < 6; client++) {
      writeNumber(client, 1);
    }
    for (int reader = 0; reader < 4; reader++) {
      readNumbers(reader, reader % 2 == 0 ? "north" : "south");
    }
    world.advance(Duration.ofSeconds(3));
    closing = true;
    world.advance(Duration.ofSeconds(2));
    assertThat(history.stream().filter(each -> each.name().equals("read")).count())
        .isGreaterThan(10);
    history.sort(Comparator.comparingInt(Operation::call));
    assertThat(new Linearizable(new Keys()).check(new History(history), Limit.ordinary()))
        .isEqualTo(new Verdict.Holds());
  }
}

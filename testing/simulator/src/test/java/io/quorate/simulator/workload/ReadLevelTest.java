package io.quorate.simulator.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.checker.CounterExample;
import io.quorate.checker.History;
import io.quorate.checker.HistoryRecorder;
import io.quorate.checker.Limit;
import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import io.quorate.simulator.fault.NetworkFault;
import io.quorate.simulator.world.Settings;
import io.quorate.simulator.world.World;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// No two levels are the same: for each pair, a run exists whose history the stronger one forbids.
class ReadLevelTest {
  private static final int SEEDS_TRIED = 50;
  private static final int CLIENTS = 40;
  private static final int REQUESTS_PER_SECOND = 400;
  private static final int DELAY_MICROS = 90_000;
  private static final Duration LENGTH = Duration.ofSeconds(2);

  /// @param seed the first one to try, which is the recorded run until a change shifts random
  ///   choices
  @ParameterizedTest
  @CsvSource({
    "SEQUENTIAL, LINEARIZABLE, 1",
    "CAUSAL, SEQUENTIAL, 4",
    "MONOTONIC_READS, CAUSAL, 4",
    "MONOTONIC_READS, READ_YOUR_WRITES, 14",
    "READ_YOUR_WRITES, CAUSAL, 1",
    "READ_YOUR_WRITES, MONOTONIC_READS, 1",
    "SERIALIZABLE, MONOTONIC_READS, 1",
    "SERIALIZABLE, READ_YOUR_WRITES, 12"
  })
  void a_run_exists_that_only_the_stronger_level_forbids(
      ReadLevel level, ReadLevel stronger, long seed) {
    assertThat(
            LongStream.range(seed, seed + SEEDS_TRIED)
                .filter(each -> {
                  List<Operation> history = run(each, level);
                  assertThat(isAllowed(level, history)).as("seed %d", each).isTrue();
                  return !isAllowed(stronger, history);
                })
                .findFirst())
        .isPresent();
  }

  /// Reads of several keys have places between those of other requests.
  @Test
  void the_requests_of_a_history_have_times() {
    HistoryRecorder history = new HistoryRecorder(() -> 0);
    SessionReads workload = new SessionReads(List.of(ReadLevel.SERIALIZABLE));
    List<Operation> operations = run(1, workload, history, ReadLevel.SERIALIZABLE);
    assertThat(
            ClientOperation.timed(history, new CounterExample(operations, ""), workload.places()))
        .hasSameSizeAs(operations);
  }

  private static boolean isAllowed(ReadLevel level, List<Operation> history) {
    return level.model().check(new History(history), Limit.ordinary()) instanceof Verdict.Holds;
  }

  /// The history of clients with this level. One of three nodes lags behind the others.
  private static List<Operation> run(long seed, ReadLevel level) {
    return run(seed, new SessionReads(List.of(level)), new HistoryRecorder(() -> 0), level);
  }

  private static List<Operation> run(
      long seed, SessionReads workload, HistoryRecorder history, ReadLevel level) {
    AppliedWrites writes = new AppliedWrites(history);
    World world = new World(seed, 3, Settings.TIGHT, false, List.of(writes));
    Clients clients =
        new Clients(world, world.group(), workload, history, writes, CLIENTS, REQUESTS_PER_SECOND);
    world.start();
    clients.begin();
    for (int node = 2; node <= 3; node++) {
      new NetworkFault.SlowLink(node, 1, DELAY_MICROS).begin(world);
    }
    world.advance(LENGTH);
    clients.stop();
    world.await("AllRequestsEnd", Duration.ofSeconds(10), clients::isIdle);
    world.discard();
    return workload.operations(history, level);
  }
}

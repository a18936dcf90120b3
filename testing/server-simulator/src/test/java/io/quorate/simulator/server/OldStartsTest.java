package io.quorate.simulator.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.system.Age;
import io.quorate.client.EtcdClient;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.protocol.EngineName;
import io.quorate.simulator.Scenario;
import io.quorate.simulator.Simulation;
import io.quorate.simulator.Swarm;
import io.quorate.simulator.workload.Workload;
import io.quorate.simulator.world.Member;
import io.quorate.simulator.world.Observer;
import io.quorate.simulator.world.Settings;
import io.quorate.store.StoreOptions;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Simulations cross the limits of `int` and `double` soon after they begin.
class OldStartsTest {
  private static final int WRITES = 20;
  private static final Bytes VALUE = Bytes.utf8("v".repeat(100));

  /// The first seed whose revision, index and term are all close to a limit.
  private static long seedBelow(long limit) {
    return LongStream.range(1, 100_000)
        .filter(seed -> {
          Age age = Age.of(seed);
          return age.term() == limit - 1
              && LongStream.of(age.revision(), age.index())
                  .allMatch(number -> limit - WRITES < number && number < limit - 1);
        })
        .findFirst()
        .orElseThrow();
  }

  @Test
  void seven_seeds_have_young_starts_and_all_ranges_of_revisions() {
    assertThat(LongStream.rangeClosed(1, 7).map(seed -> Age.of(seed).revision() / 100_000_000))
        .containsExactlyInAnyOrder(0L, 0L, 21L, 29L, 42L, 69L, 90_071_992L);
  }

  @ParameterizedTest
  @CsvSource({"31, RAFT", "32, MULTI_PAXOS", "53, RAFT"})
  void a_group_crosses_the_limit(int bits, EngineName engine) {
    long limit = 1L << bits;
    Scenario drawn = Swarm.of(engine).scenario(seedBelow(limit));
    Scenario calm =
        new Scenario(
            drawn.seed(),
            drawn.nodes(),
            4,
            100,
            Workload.Kind.KEYS,
            4000,
            drawn.settings(),
            List.of(),
            List.of());
    LongSummaryStatistics revisions = new LongSummaryStatistics();
    LongSummaryStatistics indexes = new LongSummaryStatistics();
    LongSummaryStatistics terms = new LongSummaryStatistics();
    Observer numbers =
        new Observer.OnApply() {
          @Override
          public void onStart(Member member) {
            indexes.accept(member.durable().base().index());
            terms.accept(member.durable().base().term());
          }

          @Override
          public void onApply(Member member, long index, Bytes command, KvResult result) {
            indexes.accept(index);
            member.status().ifPresent(status -> terms.accept(status.epoch()));
            if (result instanceof KvResponse response) {
              revisions.accept(response.revision());
            }
          }
        };

    assertThat(Simulation.run(calm, List.of(numbers)).failure()).isEmpty();
    for (LongSummaryStatistics each : List.of(revisions, indexes, terms)) {
      assertThat(limit).isBetween(each.getMin() + 1, each.getMax());
    }
  }

  @ParameterizedTest
  @CsvSource({"31, MULTI_PAXOS", "32, RAFT", "53, MULTI_PAXOS"})
  void servers_cross_the_limit_in_all_keyspaces_and_are_restored(int bits, EngineName engine) {
    long limit = 1L << bits;
    long seed = seedBelow(limit);
    Age age = Age.of(seed);
    try (SimulatedCluster cluster = withSmallFiles(seed, engine)) {
      cluster.found();
      SimulatedServer server = cluster.server(1);
      cluster.await(cluster.begin(server, client -> client.createKeyspace("tenant")));
      for (String keyspace : List.of("default", "tenant")) {
        List<Long> revisions =
            cluster.await(cluster.begin(server, client -> write(client.inKeyspace(keyspace))));
        assertThat(revisions).contains(limit - 1, limit);
      }
      var status = cluster.world.group().leader().flatMap(Member::status).orElseThrow();
      assertThat(status.epoch()).isGreaterThanOrEqualTo(limit);
      assertThat(status.commitIndex()).isGreaterThan(age.index());
      assertThat(cluster.groups().getLast().number()).isGreaterThan(age.id());
      assertThat(server.nanoTime()).isGreaterThan(age.uptime().toNanos());
      assertThat(server.wallMillis()).isGreaterThan(age.date().toEpochMilli());
      assertThat(FinalRestore.check(cluster)).isEqualTo(2);
    }
  }

  /// A short run without faults, for planted defects.
  static void writeAndRestore(long seed, EngineName engine) {
    try (SimulatedCluster cluster = withSmallFiles(seed, engine)) {
      cluster.found();
      cluster.await(cluster.begin(cluster.server(1), OldStartsTest::write));
      FinalRestore.check(cluster);
    }
  }

  private static SimulatedCluster withSmallFiles(long seed, EngineName engine) {
    return new SimulatedCluster(seed, 3, Settings.ORDINARY.withEngine(engine)) {
      @Override
      StoreOptions files() {
        return SimulatedServer.SMALL_FILES;
      }
    };
  }

  private static List<Long> write(EtcdClient client) {
    return LongStream.range(0, WRITES)
        .mapToObj(i -> client.put(Bytes.utf8("key" + i), VALUE).orElseThrow().revision())
        .toList();
  }
}

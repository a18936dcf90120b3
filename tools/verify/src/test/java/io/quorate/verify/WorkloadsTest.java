package io.quorate.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.quorate.bytes.Bytes;
import io.quorate.cli.StatusLine;
import io.quorate.client.Endpoint;
import io.quorate.client.Environment;
import io.quorate.client.EtcdClient;
import io.quorate.client.KeyRange;
import io.quorate.client.KeyValue;
import io.quorate.client.Outcome;
import io.quorate.client.ReadLevel;
import io.quorate.client.ReadOptions;
import io.quorate.testkit.CheckFailedException;
import io.quorate.testkit.QuorateServer;
import io.quorate.testkit.wire.Daemons;
import io.quorate.testsupport.SlowTest;
import io.quorate.workloads.ClientProcess;
import io.quorate.workloads.Clock;
import io.quorate.workloads.Judgement;
import io.quorate.workloads.WorkloadKind;
import io.quorate.workloads.Workloads;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WorkloadsTest {
  private static final QuorateServer SERVER = QuorateServer.start();
  private static final Duration TIME = Duration.ofSeconds(2);
  private static final KeyRange ALL = KeyRange.prefix(Bytes.utf8("quorate-verify-"));

  @TempDir private Path folder;

  @AfterAll
  static void stop() {
    SERVER.close();
  }

  @BeforeEach
  void reset() {
    SERVER.reset();
  }

  @SlowTest
  @Test
  void a_server_keeps_all_promises_and_its_other_keys() throws Exception {
    EtcdClient client = SERVER.client();
    assertThat(client.put(Bytes.utf8("mine"), Bytes.utf8("1"))).isInstanceOf(Outcome.Done.class);

    List<String> names =
        WorkloadNames.DEFAULT.stream().filter(name -> !WorkloadNames.isOfTree(name)).toList();

    List<Judgement> found = judgements(names);

    assertThat(found).hasSameSizeAs(names);
    assertThat(found)
        .allSatisfy(each -> {
          assertThat(each.explanation()).as(each.workload()).isEmpty();
          assertThat(each.verdict()).isEqualTo(Judgement.Verdict.KEPT);
          assertThat(each.answers()).isPositive();
        });
    assertThat(client.getPrefix(Bytes.EMPTY, ReadLevel.LINEARIZABLE).keyValues())
        .extracting(kv -> kv.key().toUtf8())
        .containsExactly("mine");
  }

  @Test
  void servers_without_a_service_are_not_asked_again() throws Exception {
    Server empty =
        Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create()).build().start();
    try {
      Endpoint node = Endpoint.parse("127.0.0.1:" + empty.getPort());
      assertThatThrownBy(() -> workloads(node).add(WorkloadNames.kind("watches", Map.of())))
          .isInstanceOf(CheckFailedException.class)
          .hasMessageContaining("lack what watches need");
    } finally {
      empty.shutdownNow();
    }
  }

  @Test
  void without_answers_nothing_is_decided() {
    try (Workloads workloads = workloads(SERVER.endpoint())) {
      workloads.add(WorkloadKind.LOCKS);

      assertThat(Judgement.of(workloads.list().getFirst()).verdict())
          .isEqualTo(Judgement.Verdict.UNDECIDED);
    }
  }

  private static Workloads workloads(Endpoint node) {
    return new Workloads(
        "any",
        List.of(node),
        ClientProcess.SYSTEM,
        new Clock(Environment.system()),
        Optional.empty());
  }

  /// Somebody else deletes keys, which looks to the clients as if the server had lost them.
  @SlowTest
  @ParameterizedTest
  @ValueSource(
      strings = {"registers", "sets", "queues", "appends", "locks", "leases", "causal-reads"})
  void lost_keys_break_the_promise(String workload) throws Exception {
    Judgement found = withVandal(workload, WorkloadsTest::deleteSomething);

    assertThat(found.verdict()).as(found.toString()).isEqualTo(Judgement.Verdict.BROKEN);
  }

  private static void deleteSomething(EtcdClient client) {
    client.get(ALL, ReadOptions.DEFAULT).keyValues().stream()
        .map(KeyValue::key)
        .filter(key -> !key.toUtf8().contains("/lock/"))
        .forEach(key -> assertThat(client.delete(key)).isNotNull());
  }

  /// Does something to the keys of a workload.
  @FunctionalInterface
  private interface Vandal {
    void act(EtcdClient client);
  }

  private Judgement withVandal(String workload, Vandal vandal) throws Exception {
    AtomicBoolean over = new AtomicBoolean();
    Thread other =
        Daemons.start(() -> {
          while (!over.get()) {
            vandal.act(SERVER.client());
          }
        });
    try {
      return judgements(List.of(workload)).getFirst();
    } finally {
      over.set(true);
      other.join();
    }
  }

  private List<Judgement> judgements(List<String> names) throws Exception {
    var nodes = List.of(SERVER.endpoint(), SERVER.endpoint());
    Plan plan = new Plan(new Plan.RunningCluster("one", nodes, true), names, List.of(), TIME, 1);
    StatusLine line = new StatusLine(new PrintWriter(Writer.nullWriter()));
    try (Trial trial = new Trial(plan, nodes, Map.of(), folder, line)) {
      return trial.run().workloads();
    }
  }
}

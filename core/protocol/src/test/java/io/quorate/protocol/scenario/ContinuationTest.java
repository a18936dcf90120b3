package io.quorate.protocol.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.NodeId;
import io.quorate.protocol.multipaxos.MultiPaxosProtocol;
import io.quorate.protocol.paxos.PaxosProtocol;
import io.quorate.protocol.raft.RaftProtocol;
import io.quorate.protocol.zab.ZabProtocol;
import java.io.IOException;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ContinuationTest {
  private static final String LED_BY_3 =
      "nodes 1 2 3\nexpire 3 election\nsettle\npropose 3 foo\nsettle\n";
  private static final String OUTCOME = "This is the outcome.";

  static List<Protocol> logs() {
    return List.of(RaftProtocol.INSTANCE, MultiPaxosProtocol.INSTANCE, ZabProtocol.INSTANCE);
  }

  @ParameterizedTest
  @MethodSource("logs")
  void another_server_takes_over_from_a_leader_that_crashes_or_is_cut_off(Protocol protocol) {
    assertThat(leaders(continued(LED_BY_3, protocol))).containsExactly("3");
    for (String fault : List.of("crash 3", "cut 3", "disk 1 slow\ndisk 2 slow\ncrash 3")) {
      ScenarioRun run = continued(LED_BY_3 + fault, protocol);
      assertThat(leaders(run)).as(fault).singleElement().isNotEqualTo("3");
      assertThat(end(run).get(new NodeId(1)).log())
          .anyMatch(entry -> entry.value().equals("foo"))
          .allMatch(entry -> entry.held() == LogEntry.Held.COMMITTED);
      assertThat(run.script().text()).contains(OUTCOME);
    }
  }

  @ParameterizedTest
  @MethodSource("logs")
  void a_minority_ends_without_a_leader(Protocol protocol) {
    ScenarioRun run = continued(LED_BY_3 + "crash 3\ncrash 2", protocol);
    assertThat(leaders(run)).isEmpty();
    assertThat(run.script().text()).contains(OUTCOME);
  }

  @ParameterizedTest
  @MethodSource("logs")
  void a_run_that_has_its_outcome_gets_no_more_steps(Protocol protocol) {
    assertThat(continued(LED_BY_3, protocol).steps())
        .isEqualTo(ScenarioRun.of(LED_BY_3, protocol).steps());
  }

  @Test
  void a_proposer_succeeds_after_its_rival_has_crashed() {
    ScenarioRun run =
        continued(
            "nodes 1 2 3\npropose 1 X\npropose 3 Y\nsettle Prepare\ncrash 3",
            PaxosProtocol.INSTANCE);
    assertThat(end(run).get(new NodeId(1)).values()).containsEntry("chosen", "X");
  }

  @Test
  void the_rounds_of_a_proposer_without_a_majority_are_no_progress() {
    ScenarioRun run = continued("nodes 1 2 3\ncut 1\npropose 1 X", PaxosProtocol.INSTANCE);
    assertThat(run.verdict()).isEqualTo(ScenarioRun.Verdict.UNDECIDED);
    assertThat(run.steps()).hasSizeLessThan(10);
    assertThat(run.script().text()).contains(OUTCOME);
  }

  @Test
  void a_run_that_reaches_the_limit_of_steps_says_so() {
    assertThat(Continuation.add(LED_BY_3 + "crash 3", RaftProtocol.INSTANCE, 1))
        .containsOnlyOnce("silently")
        .contains("without an outcome");
  }

  @Test
  void messages_that_never_end_stop_at_the_limit() throws IOException {
    ScenarioRun run = changed("raft/naive-switch-two-leaders", RaftProtocol.INSTANCE);
    assertThat(run.script().text()).contains("without an outcome");
  }

  @Test
  void a_value_that_is_accepted_again_and_again_is_no_progress() throws IOException {
    ScenarioRun run = changed("paxos/distinguished-learners", PaxosProtocol.INSTANCE);
    assertThat(run.script().text()).contains(OUTCOME);
    assertThat(run.steps()).hasSizeLessThan(100);
  }

  /// A scenario in which server 1 crashes after two thirds of the steps.
  private static ScenarioRun changed(String name, Protocol protocol) throws IOException {
    ScenarioRun run =
        ScenarioRun.of(Files.readString(Scenarios.HOME.resolve(name + ".txt")), protocol);
    return continued(
        WhatIf.add(run, run.steps().size() * 2 / 3, "crash 1", OptionalLong.empty()), protocol);
  }

  private static ScenarioRun continued(String text, Protocol protocol) {
    return ScenarioRun.of(Continuation.add(text, protocol), protocol);
  }

  private static List<String> leaders(ScenarioRun run) {
    return end(run).entrySet().stream()
        .filter(server -> "leader".equals(server.getValue().values().get("role")))
        .map(server -> server.getKey().toString())
        .toList();
  }

  private static Map<NodeId, NodeState> end(ScenarioRun run) {
    Map<NodeId, NodeState> states = new LinkedHashMap<>(run.states());
    for (ScenarioRun.CommandStep each : run.steps()) {
      each.step().state().ifPresent(state -> states.put(each.step().node().orElseThrow(), state));
    }
    return states;
  }
}

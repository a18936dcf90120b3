package io.quorate.simulator.recording;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.protocol.scenario.ScenarioRun;
import io.quorate.protocol.scenario.Step;
import io.quorate.protocol.scenario.WhatIf;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class LiveRunTest {
  private static final JsonMapper JSON = JsonMapper.builder().build();

  /// A run as the page keeps it.
  private static final class Page {
    private final Engine engine;
    private final long seed;
    private final List<Map<String, Object>> actions = new ArrayList<>();
    private long now;

    Page(Engine engine, long seed) {
      this.engine = engine;
      this.seed = seed;
    }

    String request(long from, long until) {
      return JSON.writeValueAsString(
          Map.of(
              "engine",
              engine.word(),
              "seed",
              seed,
              "actions",
              actions,
              "from",
              from,
              "until",
              until));
    }

    JsonNode answer(long from, long until) {
      return JSON.readTree(LiveRun.frames(request(from, until)));
    }

    Page act(String action) {
      actions.add(Map.of("at", now, "do", action));
      return this;
    }

    Page pass(long millis) {
      now += millis;
      return this;
    }

    JsonNode frame() {
      return answer(now, now).get("frames").get(0);
    }

    String leader() {
      return frame().path("leader").asString("");
    }

    JsonNode server(String id) {
      return frame().get("servers").get(Integer.parseInt(id) - 1);
    }

    List<String> committed(String id) {
      return server(id)
          .get("log")
          .valueStream()
          .filter(entry -> entry.get("held").asString().equals("committed"))
          .map(entry -> entry.get("value").asString())
          .filter(value -> value.matches("[A-Z]"))
          .toList();
    }

    List<String> news() {
      return frame().get("news").valueStream().map(item -> item.get("kind").asString()).toList();
    }

    /// Oldest first.
    List<String> allNews() {
      Map<Integer, String> kinds = new TreeMap<>();
      for (long from = 0; from < now; from += LiveRun.WINDOW_MILLIS_MOST) {
        for (JsonNode frame : answer(from, now).get("frames")) {
          frame
              .get("news")
              .forEach(item -> kinds.put(item.get("number").asInt(), item.get("kind").asString()));
        }
      }
      return List.copyOf(kinds.values());
    }

    JsonNode scenario() {
      return JSON.readTree(LiveRun.scenario(request(now, now)));
    }
  }

  static List<Engine> engines() {
    return List.of(Engine.RAFT, Engine.MULTI_PAXOS, Engine.ZAB);
  }

  private static Page withLeader(Engine engine) {
    return new Page(engine, 1).pass(10_000);
  }

  @ParameterizedTest
  @MethodSource("engines")
  void only_a_campaigning_server_has_votes_and_it_has_them_in_each_phase(Engine engine) {
    List<String> rolesWithVotes = new ArrayList<>();
    for (JsonNode frame : new Page(engine, 1).answer(0, LiveRun.WINDOW_MILLIS_MOST).get("frames")) {
      for (JsonNode server : frame.get("servers")) {
        if (!server.get("votes").isEmpty()) {
          assertThat(server.get("votes")).contains(server.get("id"));
          rolesWithVotes.add(server.get("role").asString());
        }
      }
    }

    assertThat(rolesWithVotes.stream().distinct()).hasSize(2).doesNotContain("leader", "follower");
  }

  @ParameterizedTest
  @MethodSource("engines")
  void a_candidate_in_a_minority_gets_only_the_votes_of_that_minority(Engine engine) {
    List<JsonNode> tallies = new ArrayList<>();
    for (int seed = 0; seed < 5; seed++) { // with some, both servers campaign at once
      Page page = new Page(engine, seed).act("crash 3").act("crash 4").act("crash 5");
      tallies.addAll(page.answer(0, LiveRun.WINDOW_MILLIS_MOST).findValues("votes"));
    }

    assertThat(tallies)
        .map(votes -> votes.valueStream().map(JsonNode::asString).sorted().toList())
        .contains(List.of("1", "2"))
        .allSatisfy(votes -> assertThat(votes).isSubsetOf("1", "2"));
  }

  @ParameterizedTest
  @MethodSource("engines")
  void messages_that_travel_together_keep_their_contents(Engine engine) {
    JsonNode frame = withLeader(engine).act("request").act("request").frame();

    assertThat(frame.findValues("contents"))
        .anySatisfy(
            contents -> assertThat(contents.toString()).containsPattern("\\bA\\b.*\\bB\\b"));
  }

  @ParameterizedTest
  @MethodSource("engines")
  void after_the_leader_is_killed_another_leads(Engine engine) {
    for (int seed = 0; seed < 20; seed++) {
      Page page = new Page(engine, seed).pass(15_000);
      String first = page.leader();
      assertThat(page.act("crash " + first).leader()).isEmpty();
      assertThat(page.news()).startsWith("leader-crashed");
      assertThat(page.pass(15_000).leader()).as("seed %d", seed).isNotIn("", first);
    }
  }

  @ParameterizedTest
  @MethodSource("engines")
  void a_restarted_server_gets_the_requests_that_it_has_missed(Engine engine) {
    Page page = withLeader(engine);
    String follower = page.leader().equals("1") ? "2" : "1";
    page.act("crash " + follower).act("request").pass(1_000);
    assertThat(page.news()).startsWith("committed", "proposed", "crashed");
    assertThat(page.committed(follower)).isEmpty();
    assertThat(page.act("restart " + follower).pass(3_000).committed(follower))
        .containsExactly("A");
  }

  @ParameterizedTest
  @MethodSource("engines")
  void an_isolated_leader_commits_nothing_and_its_request_is_replaced(Engine engine) {
    Page page = withLeader(engine);
    String old = page.leader();
    page.act("isolate " + old).act("propose " + old).pass(10_000);
    assertThat(page.leader()).isNotIn("", old);
    assertThat(page.committed(old)).isEmpty();
    page.act("request").pass(1_000).act("repair").pass(10_000);
    assertThat(page.allNews()).containsSubsequence("isolated", "proposed", "resigned", "discarded");
    assertThat(page.committed(old)).containsExactly("B");
  }

  @ParameterizedTest
  @MethodSource("engines")
  void a_minority_has_no_leader_and_takes_no_request(Engine engine) {
    Page page = withLeader(engine).act("crash 1").act("crash 2").act("crash 3");
    assertThat(page.news()).startsWith("majority-lost");
    assertThat(page.pass(10_000).leader()).isEmpty();
    assertThat(page.act("request").act("propose 4").news()).startsWith("refused", "no-leader");
  }

  @Test
  void a_cut_link_loses_messages_until_it_is_healed() {
    Page page = withLeader(Engine.RAFT);
    String follower = page.leader().equals("1") ? "2" : "1";
    String link = page.leader() + " " + follower;
    assertThat(page.act("cut " + link).act("request").pass(600).committed(follower)).isEmpty();
    assertThat(page.act("heal " + link).pass(2_000).committed(follower)).containsExactly("A");
  }

  @Test
  void an_action_that_changes_nothing_is_ignored() {
    Page page = withLeader(Engine.RAFT).act("crash 1").act("cut 1 2");
    JsonNode before = page.scenario();
    page.act("crash 1").act("restart 2").act("cut 2 1").act("heal 3 4").act("propose 1");
    assertThat(page.scenario()).isEqualTo(before);
  }

  @Test
  void an_action_leaves_the_frames_before_it_as_they_were() {
    Page page = new Page(Engine.RAFT, 1);
    List<JsonNode> before = page.answer(0, 2_999).get("frames").valueStream().toList();
    page.pass(3_000).act("crash 1");
    assertThat(page.answer(0, 4_000).get("frames").valueStream().toList())
        .hasSizeGreaterThan(before.size())
        .containsSequence(before);
  }

  @ParameterizedTest
  @MethodSource("engines")
  void a_full_run_with_random_faults_ends_and_is_a_scenario_that_the_player_can_change(
      Engine engine) {
    Page page = new Page(engine, 7);
    SplittableRandom random = new SplittableRandom(7);
    List<String> actions =
        List.of(
            "crash 1",
            "crash 2",
            "restart 1",
            "cut 3 4",
            "cut 2 5",
            "isolate 3",
            "repair",
            "request",
            "propose 4");
    for (int i = 0; i < 150; i++) {
      page.pass(random.nextInt(900)).act(actions.get(random.nextInt(actions.size())));
    }
    page.act("repair").pass(1_000_000);
    JsonNode answer = page.answer(page.now, page.now);
    assertThat(answer.path("ends").asBoolean()).isTrue();
    assertThat(answer.get("until").asLong()).isLessThan(page.now);
    assertThat(answer.get("frames").get(0).get("servers"))
        .allSatisfy(
            server -> assertThat(server.get("log")).hasSizeBetween(1, LiveFrame.ENTRIES_MOST));

    JsonNode scenario = page.scenario();
    ScenarioRun run = ScenarioRun.of(scenario.get("text").asString(), engine.protocol());
    assertThat(run.verdict()).isEqualTo(ScenarioRun.Verdict.AGREED);
    assertThat(run.steps())
        .hasSize(scenario.get("steps").asInt())
        .noneMatch(each -> each.step().kind() == Step.Kind.IDLE);
    assertThat(LiveWorld.millis(run.steps().getLast().step().at()))
        .isEqualTo(answer.get("until").asLong());
    String changed = WhatIf.add(run, run.steps().size() - 1, "crash 1", OptionalLong.empty());
    assertThat(ScenarioRun.of(changed, engine.protocol()).steps()).hasSize(run.steps().size() + 1);
  }

  @Test
  void a_run_ends_with_the_first_action_beyond_the_limit() {
    Page page = withLeader(Engine.RAFT);
    for (int i = 0; i < LiveRun.ACTIONS_MOST; i++) {
      page.act("request");
    }
    assertThat(page.answer(page.now, page.now + 500).has("ends")).isFalse();
    JsonNode answer = page.act("request").answer(page.now, page.now + 500);
    assertThat(answer.has("ends")).isTrue();
    assertThat(answer.get("until").asLong()).isEqualTo(page.now);
  }

  @Test
  void a_run_in_which_all_servers_are_down_ends_after_an_hour() {
    Page page = new Page(Engine.RAFT, 1);
    LiveWorld.SERVERS.forEach(server -> page.act("crash " + server));
    JsonNode answer = page.answer(Long.MAX_VALUE, Long.MAX_VALUE);
    assertThat(answer.has("ends")).isTrue();
    assertThat(answer.get("until").asLong()).isEqualTo(LiveRun.MILLIS_MOST);
  }

  @Test
  void one_answer_covers_a_limited_time() {
    assertThat(new Page(Engine.RAFT, 1).answer(1_000, 100_000).get("until").asLong())
        .isEqualTo(1_000 + LiveRun.WINDOW_MILLIS_MOST);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "crash", "crash 6", "crash 1 2", "cut 1 1", "settle", "crash 1\nsettle"})
  void an_unknown_action_is_refused(String action) {
    assertThatIllegalArgumentException()
        .isThrownBy(new Page(Engine.RAFT, 1).act(action)::frame)
        .withMessageContaining("is no action");
  }

  @Test
  void an_invalid_request_is_refused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> LiveRun.frames("{"))
        .withMessageContaining("no JSON");
    assertThatIllegalArgumentException()
        .isThrownBy(new Page(Engine.PAXOS, 1)::frame)
        .withMessageContaining("raft, multi-paxos, zab");
    assertThatIllegalArgumentException()
        .isThrownBy(new Page(Engine.RAFT, 1).pass(-1)::frame)
        .withMessageContaining("'from'");
    assertThatIllegalArgumentException()
        .isThrownBy(new Page(Engine.RAFT, 1).pass(9).act("request").pass(-1).act("request")::frame)
        .withMessageContaining("order");
  }
}

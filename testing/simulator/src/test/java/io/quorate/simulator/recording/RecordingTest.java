package io.quorate.simulator.recording;

import static io.quorate.simulator.recording.LibraryTest.find;
import static io.quorate.simulator.recording.LibraryTest.lines;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.protocol.EngineName;
import io.quorate.simulator.Simulation;
import io.quorate.simulator.Swarm;
import io.quorate.simulator.event.TraceEvent;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

class RecordingTest {
  private static final String BLOCKED = "2pc crash=c1@7,1@7";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{                                                  | the request is no JSON",
        "{}                                                 | the request has no text 'kind'",
        "{\"kind\":\"film\",\"text\":\"\"}                  | 'film' is invalid: expected script,",
        "{\"kind\":\"script\",\"text\":\"\"}                | a script needs an engine",
        "{\"scenario\":\"raft/x\"}                          | there is no scenario 'raft/x'",
        "{\"kind\":\"commit\",\"text\":\"4pc\"}             | line 1: protocol '4pc' is invalid",
        "{\"kind\":\"commit\",\"text\":\"2pc rain=1\"}      | line 1: 'rain=1' is unknown",
        "{\"kind\":\"world\",\"text\":\"{}\"}               | line 1: ",
      })
  void a_wrong_request_is_refused_in_words(String request, String error) {
    assertThatThrownBy(() -> Recording.of(Source.parse(request)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(error);
  }

  @Test
  void a_message_in_a_script_is_followed_from_its_sender_to_its_receiver() throws IOException {
    List<JsonNode> lines =
        lines(Recording.of(Source.script(Engine.RAFT, "nodes 1 2\nexpire 1 election\nsettle")));
    JsonNode sent = find(lines, "kind", "timer").orElseThrow().get("sends").get(0);
    JsonNode received = find(lines, "kind", "message").orElseThrow();
    assertThat(received.get("message")).isEqualTo(sent.get("message"));
    assertThat(received.get("text")).isEqualTo(sent.get("text"));
    assertThat(received.get("from").asString()).isEqualTo("1");
  }

  @Test
  void a_transaction_shows_locks_and_logs_and_who_is_down() throws IOException {
    List<JsonNode> lines = lines(Recording.of(Source.commit(BLOCKED)));
    JsonNode prepared = find(lines, "point", "2@2").orElseThrow();
    assertThat(prepared.at("/state/values/locked").asString()).isEqualTo("yes");
    assertThat(prepared.at("/state/log/0/held").asString()).isEqualTo("durable");
    JsonNode crash = find(lines, "text", "crashes before step 7").orElseThrow();
    assertThat(crash.at("/state/down").asBoolean()).isTrue();
    assertThat(find(lines, "message", "c2@1").orElseThrow().get("why").asString())
        .isEqualTo("1 is down");
    assertThat(lines.getLast().get("verdict").asString()).isEqualTo("blocked");
  }

  @Test
  void what_if_adds_a_fault_to_a_transaction() throws IOException {
    List<JsonNode> lines = lines(Recording.of(Source.commit("2pc")));
    int decides = find(lines, "point", "c1@5").orElseThrow().get("step").asInt();
    assertThat(changed(new Source.Change(decides, "crash c1", Optional.empty())))
        .startsWith("2pc crash=c1@6\n----\n")
        .endsWith("blocked: [1, 2, 3] in doubt\n");
    assertThat(changed(new Source.Change(0, "drop", Optional.of("c1@1"))))
        .startsWith("2pc drop=c1@1\n")
        .contains("lost: c1@1 Prepare")
        .endsWith("aborted\n");
    assertThat(changed(new Source.Change(0, "cut 1 600ms", Optional.empty())))
        .startsWith("2pc back=600ms cut=1@1\n");
  }

  private static String changed(Source.Change change) throws IOException {
    return lines(Recording.of(withChange(Source.commit("2pc"), change)))
        .getFirst()
        .at("/source/text")
        .asString();
  }

  @Test
  void the_step_of_an_answer_is_the_last_one_at_its_time() {
    WorldOverview overview = new WorldOverview();
    for (long at : new long[] {0, 5, 5, 9}) {
      overview.add(
          new WorldPart.Event(
              overview.events(), at, at, TraceEvent.Kind.CLIENT, 0, 0, () -> "an answer"));
    }
    assertThat(overview.stepAt(5)).isEqualTo(2);
    assertThat(overview.stepAt(8)).isEqualTo(2);
    assertThat(overview.stepAt(100)).isEqualTo(3);
  }

  @Test
  void a_cluster_is_recorded_with_its_states_and_an_overview() throws IOException {
    String text =
        TraceFile.firstLine(
            Simulation.run(
                new Swarm(
                        Optional.of(3),
                        Optional.of(2),
                        Optional.of(50),
                        Optional.empty(),
                        Optional.of(1000L),
                        Optional.empty(),
                        Optional.empty(),
                        EngineName.RAFT,
                        java.util.Set.of(),
                        Optional.of(0))
                    .scenario(1)),
            "1");
    Recording recording = Recording.of(Source.world(text));
    List<JsonNode> lines = lines(recording);
    JsonNode head = lines.getFirst();
    assertThat(head.at("/source/text").asString()).isEqualTo(text);
    assertThat(text).contains(recording.hash());
    assertThat(lines).hasSize(head.get("steps").asInt() + 2);
    assertThat(head.at("/overview/leaders/0/node").asString()).isNotEmpty();
    assertThat(lines).anyMatch(line -> line.at("/state/values/role").asString("").equals("leader"));

    Source.Change crash = new Source.Change(100, "crash 1 1s", Optional.empty());
    assertThat(lines(Recording.of(withChange(Source.world(text), crash))))
        .anyMatch(line -> line.path("text").asString("").equals("is killed"));
  }

  private static Source withChange(Source source, Source.Change change) {
    return new Source(
        source.scenario(),
        source.kind(),
        source.engine(),
        source.text(),
        Optional.of(change),
        source.from());
  }
}

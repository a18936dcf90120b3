package io.quorate.app.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.client.EtcdClient;
import io.quorate.client.ReadLevel;
import io.quorate.console.HtmlExport;
import io.quorate.simulator.recording.Recording;
import io.quorate.simulator.recording.Source;
import io.quorate.testkit.QuorateServer;
import io.quorate.testsupport.Checkout;
import io.quorate.testsupport.RewriteTask;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/// The pages of the console in a real browser, with a real server.
@SystemTest
@ResourceLock("browser")
class ConsoleBrowserTest {
  @RegisterExtension static final QuorateServer ETCD = QuorateServer.start();

  private static final Path ROOT = Checkout.ROOT;

  private static final Path PAGE_TESTS =
      ROOT.resolve("tools/console/src/test/resources/io/quorate/console/page/page-tests.js");

  private static Chrome chrome;
  private static Console console;
  private static URI address;

  @BeforeAll
  static void start() throws IOException, InterruptedException {
    chrome = Chrome.start();
    console = new Console(List.of(ETCD.nodes().getFirst().endpoint()), OptionalInt.of(0), true);
    address = console.address();
    chrome.open(console.invitation());
    chrome.await("return document.querySelector('nav')");
  }

  @AfterAll
  static void stop() {
    if (console != null) {
      console.close();
    }
    if (chrome != null) {
      chrome.close();
    }
  }

  /// Shows a view, and waits until it has what the selector names.
  private static void show(String view, String selector) throws IOException, InterruptedException {
    chrome.run("location.hash = arguments[0]", "#/" + view);
    chrome.await("return document.querySelector(`%s`)".formatted(selector));
  }

  private static void put(String key, String value) {
    ETCD.client().put(Bytes.utf8(key), Bytes.utf8(value));
  }

  @Test
  void the_functions_of_the_page_pass_their_tests() throws IOException, InterruptedException {
    assertThat(chrome.runAsync(Files.readString(PAGE_TESTS)).toString()).isEqualTo("[]");
  }

  @Test
  void what_a_lesson_claims_holds_in_its_run() throws IOException, InterruptedException {
    String tests = Files.readString(PAGE_TESTS.resolveSibling("course-tests.js"));
    assertThat(chrome.runAsync(tests).toString()).isEqualTo("[]");
  }

  @Test
  void a_lesson_plays_its_change_to_the_outcome_and_the_player_links_back()
      throws IOException, InterruptedException {
    choose("light", "en");
    String lesson =
        chrome
            .runAsync(
                """
                const { lessons } = await (await import("quorate/server")).get("/api/course");
                return `course/${lessons.findIndex(({ scenario }) => scenario === "raft/replication") + 1}`;
                """)
            .asString();
    show(lesson, ".course [aria-pressed]");
    chrome.await("return document.querySelector('.course h1').textContent.includes('safe?')");
    chrome.await(
        "const button = document.querySelector('.course [aria-pressed]'); button.click(); return button");
    chrome.await("return document.querySelector('.narration p').textContent.startsWith('What if')");
    chrome.run("document.querySelector('.axis li:last-child button').click()");
    chrome.await("return document.querySelector('.theatre .disc.leader').textContent === '2'");
    chrome.run("document.querySelector('figcaption a').click()");
    chrome.await("return document.querySelector('.compared')");
    chrome.run("document.querySelector('.compared .run + .run header button').click()");
    chrome.await("return !document.querySelector('.compared')");
    assertThat(chrome.run("return document.querySelector('.player .back').hash").asString())
        .isEqualTo("#/" + lesson);
  }

  @Test
  void the_live_cluster_replaces_a_killed_leader_and_opens_in_the_player()
      throws IOException, InterruptedException {
    chrome.open(console.invitation()); // a new run
    chrome.await("return document.querySelector('.ring')");
    chrome.run(
        """
        const speed = document.querySelector(".live-clock input");
        speed.value = speed.max;
        speed.dispatchEvent(new Event("input"));
        """);
    String killed =
        chrome
            .await(
                """
                const server = document.querySelector(".ring .leader");
                server?.dispatchEvent(new MouseEvent("click"));
                return server?.querySelector(".name").textContent;
                """)
            .asString();
    chrome.await("return document.querySelector('.ring .down')");
    JsonNode successor =
        chrome.await(
            """
            const terms = [...document.querySelectorAll(".ring :is(.leader, .follower) .term")];
            const agree = terms.length === 4 && new Set(terms.map((term) => term.textContent)).size === 1;
            return agree && document.querySelector(".ring .leader .name").textContent;
            """);
    assertThat(successor.asString()).isNotEqualTo(killed);

    chrome.run("document.querySelector('.live-actions .primary').click()");
    chrome.await(
        """
        const cells = [...document.querySelectorAll(".live-logs .committed")];
        return cells.filter((cell) => cell.textContent.startsWith("A")).length === 4;
        """);

    chrome.run("document.querySelector('.live-next button').click()");
    chrome.await("return Number(document.querySelector('.steps b').textContent) > 0");
    assertThat(chrome.run("return document.querySelectorAll('.nodes .down').length").asInt())
        .isPositive();
    chrome.run("history.back()");
    assertThat(
            chrome
                .await("return document.querySelector('.ring .down .name').textContent")
                .asString())
        .isEqualTo(killed);
  }

  @Test
  void the_first_lesson_shows_no_terms_and_no_logs() throws IOException, InterruptedException {
    showLesson(1, "What can go wrong", 1);

    assertThat(text("figure")).contains("leader", "follower").doesNotContain("term", "entry");
    assertThat(chrome.run("return document.querySelectorAll('.entry').length").asInt()).isZero();
  }

  @Test
  void the_lessons_draw_snapshots_and_configurations() throws IOException, InterruptedException {
    showLesson(13, "Log compaction", 7);
    assertThat(text(".actor:last-child ol")).isEqualTo("snapshot 1–3");
    assertThat(text(".waves span:last-child")).isEqualTo("snapshot");

    showLesson(14, "Membership changes", 4);
    assertThat(text(".actor:last-child")).contains("in the new set", "123→12345");
  }

  private static void showLesson(int number, String title, int scene)
      throws IOException, InterruptedException {
    choose("light", "en");
    show("course/" + number, ".course h1");
    chrome.await(
        "return document.querySelector('article:has(.axis) h1').textContent === '%s'"
            .formatted(title));
    chrome.click(".axis li:nth-child(%d) button".formatted(scene));
    chrome.await("return document.querySelector('.theatre:not([aria-busy=true])')");
  }

  private static String text(String selector) throws IOException, InterruptedException {
    return chrome
        .await("return document.querySelector(`%s`).textContent".formatted(selector))
        .asString();
  }

  @Test
  void the_live_candidate_shows_its_votes_and_its_messages_open()
      throws IOException, InterruptedException {
    choose("light", "en");
    show("", ".ring");
    try {
      // Two servers cannot win, so a candidate keeps its two votes.
      pauseLive(
          List.of("crash 3", "crash 4", "crash 5"),
          "servers.some(({ votes }) => votes.length === 2)");
      assertThat(text(".server:has(.granted + .granted) .role")).isEqualTo("pre-candidate 2/5");

      pauseLive(List.of(), "messages.some(({ name }) => name === 'RequestVote')");
      chrome.await("return document.querySelector('.packet[aria-label^=RequestVote]')");
      assertAccessible();
      chrome.click(".packet[aria-label^=RequestVote] .reach");
      assertThat(text("dialog[open]")).contains("asks for a vote", "RequestVote term=1 last=0/0");
      assertAccessible();
      String clicked = text("dialog h2");
      chrome.click("dialog footer button:last-child");
      assertThat(text("dialog h2")).isNotEqualTo(clicked);
      closeDialog();

      chrome.press(Chrome.ENTER); // the focus is back on the message
      assertThat(text("dialog[open] h2")).isEqualTo(clicked);
      closeDialog();

      chrome.click(".live-clock button");
      chrome.press("m");
      assertThat(text("dialog[open] pre")).contains("term=");
      assertThat(text(".live-clock button")).isEqualTo("Play");
      closeDialog();
    } finally {
      chrome.runAsync("(await import('quorate/views/live')).playback.set({ paused: false })");
    }
  }

  /// Begins a run of Raft, and pauses it just after the first frame that meets the condition.
  private static void pauseLive(List<String> faults, String condition)
      throws IOException, InterruptedException {
    JsonNode failure =
        chrome.runAsync(
            """
            const { playback } = await import("quorate/views/live");
            playback.begin("raft", arguments[0]);
            playback.set({ paused: true, run: { ...playback.run, seed: 1 } });
            while (playback.frames.length === 0) {
              await new Promise(requestAnimationFrame);
            }
            playback.set({ now: playback.frames.find(({ servers, messages }) => %s).at + 30 });
            """
                .formatted(condition),
            faults);
    assertThat(failure.isNull()).as("%s", failure).isTrue();
  }

  private static void closeDialog() throws IOException, InterruptedException {
    chrome.press(Chrome.ESCAPE);
    chrome.await("return !document.querySelector('dialog')");
  }

  /// Steps through a run by keyboard, and returns the stories that were shown.
  private static final String STEP_TO_THE_END_AND_BACK =
      """
      const press = async (key) => {
        document.body.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true, cancelable: true }));
        await null; // the page draws what has changed
        await null;
      };
      const number = (selector) => Number(document.querySelector(selector).textContent.replace(/.*\\/|\\D/g, ""));
      const stories = new Set();
      const go = async (key) => {
        let before;
        do {
          before = number(".steps b");
          await press(key);
          if (number(".steps b") === before) {
            await new Promise((resolve) => setTimeout(resolve, 50)); // a busy browser draws later
          }
          stories.add(document.querySelector(".facts .story").textContent);
        } while (number(".steps b") !== before);
      };
      await press("Home");
      await go("ArrowRight");
      const end = number(".steps b");
      await go("ArrowLeft");
      return { end, steps: number(".steps output"), start: number(".steps b"), stories: [...stories].sort() };
      """;

  @Test
  void all_figures_can_be_stepped_to_their_end_and_back() throws IOException, InterruptedException {
    choose("light", "en");
    JsonNode figures =
        chrome.runAsync(
            """
            const { get } = await import("quorate/server");
            const { scenarios } = await get("/api/library");
            return scenarios.filter(({ figure, kind }) => figure && kind !== "history").map(({ id }) => id);
            """);
    assertThat(figures).hasSizeGreaterThan(15);
    for (JsonNode figure : figures) {
      String id = figure.asString();
      JsonNode run =
          chrome.runAsync(
              """
              const { send } = await import("quorate/server");
              const text = await (await send("/api/run", { body: { scenario: arguments[0] } })).text();
              const lines = text.trim().split("\\n").map((line) => JSON.parse(line));
              const stories = lines.filter(({ chapter }) => chapter).map(({ story }) => story.en);
              return { title: lines[0].title.en, steps: lines[0].steps, stories: [...new Set(stories)].sort() };
              """,
              id);
      show("run/" + id, ".player h1");
      chrome.await(
          "return document.querySelector('.player h1').textContent === %s"
              .formatted(run.get("title")));
      JsonNode shown = chrome.runAsync(STEP_TO_THE_END_AND_BACK);
      assertThat(shown.get("start").asInt()).as(id).isZero();
      assertThat(shown.get("end")).as(id).isEqualTo(run.get("steps"));
      assertThat(shown.get("stories")).as(id).isEqualTo(run.get("stories"));
    }
  }

  /// The address follows a step after a pause. Here the pause ends when the reader has just gone to
  /// another run: before the page learns about it, and before that run is there.
  @Test
  void a_late_change_of_the_address_does_not_lead_back() throws IOException, InterruptedException {
    String next = "#/run/raft/figure-8-overwritten";
    show("run/raft/figure-7", ".player h1");
    JsonNode address =
        chrome.runAsync(
            """
            const shown = () => document.querySelector(".player:not([aria-busy=true]) h1")?.textContent;
            const frame = () => new Promise(requestAnimationFrame);
            while (!shown()) {
              await frame();
            }
            const before = shown();
            const { setTimeout } = window;
            const late = [];
            window.setTimeout = (run, delay) => (delay > 200 ? -late.push(run) : setTimeout(run, delay));
            document.body.dispatchEvent(new KeyboardEvent("keydown", { key: "ArrowRight", bubbles: true }));
            while (late.length === 0) {
              await frame();
            }
            window.setTimeout = setTimeout;
            addEventListener("hashchange", () => late.forEach((run) => run()), { once: true });
            location.hash = arguments[0];
            late.forEach((run) => run());
            const end = Date.now() + 10_000;
            while ((!shown() || shown() === before) && Date.now() < end) {
              await frame();
            }
            return location.hash.replace(/\\?.*/, "");
            """,
            next);
    assertThat(address.asString()).isEqualTo(next);
  }

  @Test
  void a_run_goes_to_the_step_in_its_address() throws IOException, InterruptedException {
    for (int step : new int[] {62, 5}) {
      chrome.run(
          "location.hash = arguments[0]",
          "#/run/raft/figure-8-overwritten?step=%d".formatted(step));
      chrome.await(
          "return document.querySelector('.steps b').textContent === '%d'".formatted(step));
    }
  }

  @Test
  void another_course_of_events_runs_beside_the_first() throws IOException, InterruptedException {
    show("run/raft/figure-8-overwritten?step=62", ".what-if .messages");
    chrome.run("document.querySelector('.what-if .messages ~ button').click()");
    chrome.await("return document.querySelector('.compared .run + .run')");
    chrome.await("return location.hash.includes('if=')");
  }

  @Test
  void a_shared_run_opens_from_a_file(@TempDir Path folder)
      throws IOException, InterruptedException {
    Path file = folder.resolve("run.html");
    try (Writer out = Files.newBufferedWriter(file)) {
      HtmlExport.write(
          out,
          HtmlExport.Kind.RECORDING,
          Recording.of(Source.parse("{\"scenario\":\"raft/figure-8-overwritten\"}"))::writeTo);
    }
    chrome.open(file.toUri());
    chrome.await("return document.querySelector('.player h1')");
    JsonNode shown = chrome.runAsync(STEP_TO_THE_END_AND_BACK);
    chrome.open(address.resolve("/#/check"));
    chrome.await("return document.querySelector('nav')");
    assertThat(shown.get("end")).isEqualTo(shown.get("steps"));
  }

  @Test
  void a_history_is_checked_with_another_initial_value() throws IOException, InterruptedException {
    show("check/history/a", ".levels li:nth-child(2) .good");
    chrome.run(
        """
        const field = document.querySelector(".check header input.code");
        field.value = "7";
        field.dispatchEvent(new Event("change", { bubbles: true }));
        """);
    chrome.await("return document.querySelector('.levels li:nth-child(2) .bad')");
  }

  @Test
  void keys_and_values_are_never_markup() throws IOException, InterruptedException {
    put("<img src=x onerror=fail()>/<b>\t\n", "<script>fail()</script><i>value</i>");
    show("keys", ".folder");
    assertThat(chrome.run("return document.querySelector('.folder').textContent").asString())
        .isEqualTo("<img src=x onerror=fail()>/");
    chrome.run("document.querySelector('.folder').click()");
    chrome.await("return document.querySelectorAll('.column')[1].querySelector('button')");
    chrome.run("document.querySelectorAll('.column')[1].querySelector('button').click()");
    chrome.await("return document.querySelector('.key pre')");
    assertThat(
            chrome
                .run(
                    "return ['.key h2', '.key pre'].map(e =>"
                        + " document.querySelector(e).textContent)")
                .toString())
        .isEqualTo(
            """
            ["<img src=x onerror=fail()>/<b>\\\\t\\\\n","<script>fail()</script><i>value</i>"]\
            """);
    assertThat(
            chrome
                .run("return document.querySelectorAll('main img, main b, main i').length")
                .asInt())
        .isZero();
  }

  @Test
  void a_key_is_changed_after_a_look_at_the_difference() throws IOException, InterruptedException {
    EtcdClient client = ETCD.client();
    put("settings", "mode=slow");
    show("keys/default?key=c2V0dGluZ3M", ".key .button");
    chrome.run("document.querySelector('.key .button').click()");
    chrome.await("return document.querySelector('.editor textarea')");
    chrome.run(
        """
        const field = document.querySelector(".editor textarea");
        field.value = "mode=fast";
        field.dispatchEvent(new Event("input", { bubbles: true }));
        """);
    chrome.await(
        "const next = document.querySelector('.editor .primary:enabled'); next?.click(); return"
            + " Boolean(next)");
    assertThat(chrome.await("return document.querySelector('.diff')?.innerText").asString())
        .contains("- mode=slow", "+ mode=fast");
    chrome.run("document.querySelector('.editor .primary').click()");
    chrome.await("return !document.querySelector('.editor')");
    assertThat(client.get(Bytes.utf8("settings"), ReadLevel.LINEARIZABLE).first())
        .hasValueSatisfying(found -> assertThat(found.value()).isEqualTo(Bytes.utf8("mode=fast")));
  }

  @ParameterizedTest
  @CsvSource({
    "'', .ring .leader, light, en",
    "'', .ring .leader, dark, zh",
    "library, .figures, light, en",
    "run/raft/figure-8-overwritten?step=62, .what-if .messages, light, en",
    "run/raft/figure-8-overwritten?step=62, .what-if .messages, dark, zh",
    "course/1, .actor, light, en",
    "course/2, .clients, dark, zh",
    "course/11, .actor .entry, dark, zh",
    "course/13, .signs .snapshot, light, en",
    "crashes?votes=yes, .maps, light, en",
    "cluster, .events li, light, en",
    "cluster, .events li, dark, zh",
    "activity, .panels td, light, en",
    "space, .treemap a, dark, zh",
    "keys, .column button, light, zh",
    "keys, .column button, dark, en",
    "check, .drop, dark, en",
  })
  void everybody_can_use_a_view(String view, String selector, String theme, String language)
      throws IOException, InterruptedException {
    put("key", "value");
    choose(theme, language);
    show(view, selector);
    assertAccessible();
  }

  private static void assertAccessible() throws IOException, InterruptedException {
    chrome.run(axe());
    JsonNode found =
        chrome.runAsync(
            """
            const result = await axe.run();
            return result.violations.flatMap(({ id, nodes }) => nodes.map((each) => `${id}: ${each.html}`));
            """);
    assertThat(found).isEmpty();
  }

  /// With `-Dquorate.rewrite=true` it draws the picture in the manual again.
  @Test
  @RewriteTask
  void the_manual_shows_the_live_cluster() throws IOException, InterruptedException {
    choose("light", "en");
    show("", ".ring");
    chrome.runAsync(
        """
        const { playback } = await import("quorate/views/live");
        const actions = [[2000, "request"], [2400, "request"], [2800, "request"], [3500, "crash 1"], [6500, "cut 3 4"], [6600, "request"], [7300, "request"]];
        playback.begin("raft");
        playback.run = { engine: "raft", seed: 1, actions: actions.map(([at, action]) => ({ at, do: action })) };
        playback.set({ now: 7345, until: 7345, paused: true });
        """);
    chrome.await(
        "return document.querySelector('.live-news .proposed') && document.getAnimations().length === 0");
    Files.write(ROOT.resolve("docs/console.webp"), chrome.picture());
  }

  private static void choose(String theme, String language)
      throws IOException, InterruptedException {
    chrome.runAsync(
        """
        const { choose } = await import("quorate/settings");
        choose("theme", arguments[0]);
        choose("language", arguments[1]);
        """,
        theme,
        language);
  }

  private static String axe() throws IOException {
    try (InputStream in =
        Objects.requireNonNull(ConsoleBrowserTest.class.getResourceAsStream("/axe.min.js"))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}

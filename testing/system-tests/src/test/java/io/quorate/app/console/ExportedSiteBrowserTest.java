package io.quorate.app.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.SimpleFileServer;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;

/// The course, the playgrounds and the index in a real browser, as `quorate console --export`
/// writes them and a plain file server delivers them below a sub-path.
@SystemTest
class ExportedSiteBrowserTest {
  @TempDir static Path host;

  /// Functions for the scripts of the tests.
  private static final String HELPERS =
      """
      const { get } = await import("quorate/server");
      const all = (selector) => [...document.querySelectorAll(selector)];
      const until = async (condition) => {
        for (const end = Date.now() + 10_000; !condition(); await new Promise((resolve) => setTimeout(resolve, 5))) {
          if (Date.now() > end) {
            throw new Error(`${location.hash} never has ${condition}: ${document.body.innerText}`);
          }
        }
      };
      // Goes by way of an empty view, so that nothing of the last one remains.
      const show = async (address, selector) => {
        location.hash = "#/none";
        await until(() => document.querySelector("main > .empty a") && !document.querySelector("main p"));
        location.hash = address;
        await until(() => document.querySelector(selector));
      };
      """;

  private static HttpServer files;
  private static Chrome chrome;

  private record Exit(int code, String errors) {}

  private static Exit export(Path folder) {
    StringWriter errors = new StringWriter();
    int code =
        new CommandLine(new ConsoleCommand())
            .setOut(new PrintWriter(new StringWriter()))
            .setErr(new PrintWriter(errors, true))
            .execute("--export", folder.toString());
    return new Exit(code, errors.toString());
  }

  @BeforeAll
  static void start() throws IOException, InterruptedException {
    chrome = Chrome.start();
    assertThat(export(host.resolve("learn/quorate"))).isEqualTo(new Exit(0, ""));
    files =
        SimpleFileServer.createFileServer(
            new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0),
            host,
            SimpleFileServer.OutputLevel.NONE);
    files.start();
    URI site =
        URI.create("http://127.0.0.1:%d/learn/quorate/".formatted(files.getAddress().getPort()));
    chrome.open(site);
    chrome.await("return document.querySelector('.library')");
  }

  @AfterAll
  static void stop() {
    if (files != null) {
      files.stop(0);
    }
    if (chrome != null) {
      chrome.close();
    }
  }

  private static JsonNode run(String script, Object... arguments)
      throws IOException, InterruptedException {
    return chrome.runAsync(HELPERS + script, arguments);
  }

  private static void assertNothing(JsonNode found) {
    assertThat(found.toString()).isEqualTo("[]");
  }

  @Test
  void a_directory_with_files_is_refused_and_left_alone(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("index.html"), "mine");
    assertThat(export(folder).errors()).contains(folder.toString(), "is not empty");
    assertThat(export(folder).code()).isEqualTo(1);
    assertThat(export(file).errors()).contains("is not a directory");
    assertThat(folder.toFile().list()).containsExactly("index.html");
    assertThat(file).hasContent("mine");
  }

  @Test
  void every_lesson_and_all_that_it_links_to_is_recorded()
      throws IOException, InterruptedException {
    assertNothing(
        run(
            """
            const failed = [];
            const { lessons } = await get("/api/course");
            const { changeAt, placeOfLesson } = await import("quorate/views/course");
            const { fetchRecording } = await import("quorate/run/recording");
            for (const [index, lesson] of lessons.entries()) {
              if (lesson.change) {
                const run = await fetchRecording({ scenario: lesson.scenario });
                const { kind, engine, text } = run.head.source;
                await fetchRecording({ kind, engine, text, if: changeAt(lesson, run.steps[placeOfLesson(lesson, run)]) });
              }
              await show(`#/course/${index + 1}`, "main figure a");
              for (const link of all("main figure a").map(({ hash }) => hash)) {
                await show(link, ".player, .levels, .maps, .bench, .failure");
                failed.push(...all(".failure").map(() => link));
              }
            }
            return failed;
            """));
  }

  @Test
  void every_scenario_is_recorded_and_has_a_topic() throws IOException, InterruptedException {
    assertNothing(
        run(
            """
            const { covers } = await import("quorate/views/ideas");
            const { fetchRecording } = await import("quorate/run/recording");
            const { scenarios } = await get("/api/library");
            const topics = (await get("/api/index")).sections.flatMap((section) => section.topics);
            for (const { id } of scenarios.filter(({ kind }) => kind !== "history" && kind !== "play")) {
              await fetchRecording({ scenario: id });
            }
            return [
              ...scenarios.filter((each) => !topics.some((topic) => covers(topic, each))).map(({ id }) => id),
              ...topics.flatMap(({ of }) => of).filter((name) => !scenarios.some((each) => covers({ of: [name] }, each))),
            ];
            """));
  }

  @Test
  void every_challenge_is_open_at_first_and_its_solution_solves_it()
      throws IOException, InterruptedException {
    assertNothing(
        run(
            """
            const solvedAtFirst = [];
            for (const { id, goals } of (await get("/api/playgrounds")).playgrounds) {
              for (const index of goals.keys()) {
                await show(`#/play/${id}`, ".bench:not([aria-busy=true]) .challenges");
                solvedAtFirst.push(...all(".solved").map(() => id));
                all(".challenges a")[index].click();
                await until(() => all(".challenges li")[index].matches(".solved"));
              }
            }
            return solvedAtFirst;
            """));
  }

  @Test
  void the_same_moves_show_an_anomaly_at_one_level_and_a_refusal_at_another()
      throws IOException, InterruptedException {
    JsonNode seen =
        run(
            """
            const tones = () => [".latest .badge", ".judged .badge"].map((each) => all(each)[0].classList[1]).join();
            await show("#/play/read-your-writes", ".bench[aria-busy=false]");
            for (const [made, move] of [0, 2, 3].entries()) {
              all(".moves button")[move].click();
              await until(() => all(".made li").length === made + 1);
            }
            const weak = tones();
            all(".board [aria-pressed=false]")[0].click();
            await until(() => all(".latest .warn").length);
            return `${weak} ${tones()}`;
            """);
    assertThat(seen.asString()).isEqualTo("bad,bad warn,good");
  }

  @Test
  void the_search_finds_a_topic_and_a_scenario_for_each_term()
      throws IOException, InterruptedException {
    assertNothing(
        run(
            """
            const missing = [];
            await show("#/library", ".library input");
            const type = async (text) => {
              all(".library input")[0].value = text;
              all(".library input")[0].dispatchEvent(new Event("input"));
              await new Promise((resolve) => setTimeout(resolve));
            };
            for (const term of arguments[0].split(",")) {
              await type("xyzzy");
              await until(() => all(".empty").length);
              await type(term);
              if (!all(".topics a").length || !all("section .card, .others a").length) {
                missing.push(term);
              }
            }
            return missing;
            """,
            "cap,base,FLP,2PC,３ＰＣ,脑裂,三态,因果,读己之所写,会话,单调,最终一致,复制状态机,日志压缩,成员变更,共同一致,split brain,MTBF"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"cluster", "keys", "crashes?votes=no", "run/raft/figure-7?if=3:crash 2"})
  void what_is_not_recorded_says_that_it_needs_a_server(String view)
      throws IOException, InterruptedException {
    String script =
        """
        (await import("quorate/settings")).choose("language", "en");
        await show(`#/${arguments[0]}`, "main .empty p, main .failure");
        return all("main")[0].innerText;
        """;
    assertThat(run(script, view).asString()).contains("This needs a server", "quorate console");
  }

  @Test
  void sharing_says_that_it_needs_a_server() throws IOException, InterruptedException {
    String script =
        """
        await show("#/check/history/a", ".levels");
        all(".result > p button")[0].click();
        await until(() => all("dialog[open]").length);
        const text = all("dialog")[0].innerText;
        all("dialog")[0].close();
        return text;
        """;
    assertThat(run(script).asString()).contains("quorate console");
  }

  @ParameterizedTest
  @CsvSource({
    "ideas, .topics, light, zh",
    "play/causal?moves=023456, .judged, dark, en",
    "play/cap?moves=04, .judged, light, zh",
    "play/timing, .served, dark, zh",
  })
  void everybody_can_use_a_view(String view, String selector, String theme, String language)
      throws IOException, InterruptedException {
    try (InputStream axe = Objects.requireNonNull(getClass().getResourceAsStream("/axe.min.js"))) {
      chrome.run(new String(axe.readAllBytes(), StandardCharsets.UTF_8));
    }
    String script =
        """
        const { choose } = await import("quorate/settings");
        choose("theme", arguments[2]);
        choose("language", arguments[3]);
        await show(`#/${arguments[0]}`, arguments[1]);
        return (await axe.run()).violations.flatMap(({ id, nodes }) => nodes.map((each) => `${id}: ${each.html}`));
        """;
    assertNothing(run(script, view, selector, theme, language));
  }
}

package io.quorate.simulator.recording;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.scenario.Script;
import io.quorate.testsupport.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class LibraryTest {
  private static final JsonMapper MAPPER = JsonMapper.builder().build();

  @Test
  void the_library_lists_every_scenario() throws IOException {
    List<String> files = new ArrayList<>();
    for (String module : List.of("core/protocol", "testing/simulator")) {
      Path home = Checkout.ROOT.resolve(module + "/src/main/resources/META-INF/scenarios");
      try (Stream<Path> all = Files.walk(home, 2)) {
        all.map(file -> home.relativize(file).toString())
            .filter(name -> name.contains("/"))
            .map(name -> name.replace(".txt", ""))
            .forEach(files::add);
      }
    }
    assertThat(files)
        .containsExactlyInAnyOrderElementsOf(
            Library.entries().stream().filter(LibraryEntry::hasRun).map(LibraryEntry::id).toList());
  }

  static List<LibraryEntry> figures() {
    return Library.entries().stream()
        .filter(entry -> entry.figure() && !entry.isHistory())
        .toList();
  }

  @ParameterizedTest
  @MethodSource("figures")
  void a_figure_tells_what_its_file_says(LibraryEntry figure) throws IOException {
    List<JsonNode> lines = lines(Recording.of(figure.source()));
    assertThat(lines.getFirst().at("/source/text").asString()).isEqualTo(figure.text());
    assertThat(lines.getFirst().at("/title/zh").asString()).isNotEmpty();
    assertThat(lines.getLast().has("verdict")).isTrue();
    if (figure.source().kind() == Source.Kind.SCRIPT) {
      List<String> told = new ArrayList<>();
      lines.stream()
          .filter(line -> line.has("told") && !line.has("silent"))
          .forEach(line -> line.get("told").forEach(each -> told.add(each.asString())));
      assertThat(told).isEqualTo(outcomes(figure.text()));
    }
  }

  private static List<String> outcomes(String script) {
    List<String> outcomes = new ArrayList<>();
    for (String block : script.split("\n\n")) {
      int rule = block.indexOf("\n----\n");
      if (rule >= 0) {
        block
            .substring(rule + 6)
            .lines()
            .filter(line -> !line.equals("nothing happens"))
            .forEach(outcomes::add);
      }
    }
    return outcomes;
  }

  @Test
  void the_titles_and_stories_have_the_terms_of_the_survey() {
    String terms = "CAP BASE FLP 2PC 3PC 脑裂 三态 因果 读己之所写 会话 单调 最终一致 复制状态机 日志压缩 成员变更 共同一致";
    assertThat(Library.json()).contains(terms.split(" "));
  }

  @Test
  void every_story_has_a_translation() {
    for (LibraryEntry entry : Library.entries()) {
      if (entry.story().isEmpty()) {
        assertThat(Script.parse(entry.text()).chapters())
            .as(entry.id())
            .isNotEmpty()
            .allMatch(chapter -> !chapter.english().isEmpty() && !chapter.chinese().isEmpty());
      }
    }
  }

  @Test
  void a_story_is_told_in_english_and_chinese() {
    Script.Chapter chapter =
        Script.parse("# One\n# story.\n#zh 一个\n#zh 故事。\nnodes 1").chapters().getFirst();
    assertThat(chapter).isEqualTo(new Script.Chapter(1, "One story.", "一个故事。", false));
  }

  static List<JsonNode> lines(Recording recording) throws IOException {
    StringBuilder text = new StringBuilder();
    recording.writeTo(text);
    return text.toString().lines().map(MAPPER::readTree).toList();
  }

  static Optional<JsonNode> find(List<JsonNode> lines, String field, String value) {
    return lines.stream().filter(line -> line.path(field).asString("").equals(value)).findFirst();
  }
}

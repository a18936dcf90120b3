package io.quorate.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.flags.ServerOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Documents, help texts and messages advise settings and commands that fit the product.
class DocumentedAdviceTest {
  @Test
  void examples_name_data_directories_as_the_server_does() {
    String created = ServerOptions.parse(List.of("--name=default")).dataFolder().toString();
    Stream<Path> texts = Stream.concat(DocumentsTest.documents().stream(), sources("app", "cli"));

    assertThat(matches(texts, "--(data-dir|compare)[ =]n\\d\\.\\w+"))
        .isNotEmpty()
        .allSatisfy(
            option -> assertThat(option).endsWith(created.substring(created.lastIndexOf('.'))));
  }

  /// `QUORATE_MEMORY` applies only to servers, so other commands rightly advise `-Xmx`.
  @Test
  void messages_of_the_server_advise_its_memory_setting_and_no_heap_size() {
    Stream<Path> server = sources("server", "zookeeper", "grpc", "flags");

    assertThat(matches(server, "\".*(-Xmx|(larger|more) heap).*\"")).isEmpty();
  }

  /// The default may be older than the classes. `examples/java` finds a JDK 25.
  @Test
  void no_documented_command_runs_our_classes_with_the_default_java() {
    assertThat(matches(DocumentsTest.documents().stream(), "[ \"'`]java -.*io\\.quorate\\..*"))
        .isEmpty();
  }

  /// Operators search the page for the text that they see. `...` stands for a variable part.
  @Test
  void the_troubleshooting_page_quotes_messages_that_exist() {
    String product =
        Stream.concat(
                Stream.of(Project.ROOT.resolve("quorate")),
                sources(Project.shippedModules().toArray(String[]::new)))
            .map(Project::text)
            .collect(Collectors.joining())
            .replaceAll("\"\\s*\\+\\s*\"", "");
    Stream<String> quoted =
        Project.text("docs/troubleshooting.md")
            .lines()
            .filter(line -> line.startsWith("| `"))
            .flatMap(row -> Project.quotedWords(row.split("\\|", -1)[1]).stream())
            .flatMap(message -> Stream.of(message.split(" ?\\.\\.\\.,? ?", -1)));

    assertThat(quoted).isNotEmpty().allMatch(product::contains, "part of a message");
  }

  private static Stream<Path> sources(String... modules) {
    return Stream.of(modules)
        .flatMap(module ->
            Project.files(Project.folder(module).resolve("src/main/java"), ".java").stream());
  }

  /// Each match, after the name of its file.
  private static List<String> matches(Stream<Path> files, String regex) {
    Pattern pattern = Pattern.compile(regex);
    return files
        .flatMap(file ->
            pattern
                .matcher(Project.text(file))
                .results()
                .map(found -> file.getFileName() + ": " + found.group()))
        .toList();
  }
}

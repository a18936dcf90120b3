package io.quorate.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testsupport.ListedRelease;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Links, quotes and names in the documents are valid.
class DocumentsTest {
  /// An example that needs a broker and two databases, which the tests of its module start.
  private static final String MESSAGE_BANK = "libraries/jta/src/test/java/io/quorate/jta/bank";

  private static final Pattern LINK = Pattern.compile("\\]\\((?!https?:)([^)#]*)(?:#([^)]*))?\\)");
  private static final Pattern QUOTE =
      Pattern.compile("```(?:java|xml)\\n(.*?)```", Pattern.DOTALL);
  private static final Pattern ARTIFACT = Pattern.compile("io\\.quorate:([\\w-]+)(?::([\\w.-]+))?");

  private static final Pattern NAMED_TEST = Pattern.compile("-D(?:it\\.)?test=(\\w+Test)");

  /// A word of 7 to 40 hexadecimal digits.
  private static final Pattern COMMIT = Pattern.compile("\\b[0-9a-f]{7,40}\\b");

  static List<Path> documents() {
    List<Path> documents = new ArrayList<>(Project.files(Project.ROOT.resolve("docs"), ".md"));
    try (Stream<Path> root = Files.list(Project.ROOT)) {
      root.filter(file -> file.toString().endsWith(".md")).sorted().forEach(documents::add);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return documents;
  }

  @ParameterizedTest
  @MethodSource("documents")
  void links_have_targets(Path document) {
    assertThat(deadLinks(document, Project.text(document))).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("documents")
  void java_and_xml_in_a_document_are_quoted_from_the_examples(Path document) {
    assertThat(unquotedBlocks(Project.text(document))).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("documents")
  void artifacts_in_a_document_exist_in_this_version(Path document) {
    assertThat(unknownArtifacts(Project.text(document))).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("documents")
  void releases_are_named_by_number_and_not_by_commit(Path document) {
    assertThat(commitsOfReleases(Project.text(document))).isEmpty();
  }

  @Test
  void the_index_lists_every_page() {
    Path docs = Project.ROOT.resolve("docs");
    List<String> listed =
        LINK.matcher(Project.text("docs/README.md")).results().map(link -> link.group(1)).toList();
    assertThat(
            Project.files(docs, ".md").stream()
                .map(page -> docs.relativize(page).toString())
                .filter(page -> !page.equals("README.md")))
        .isSubsetOf(listed);
  }

  @Test
  void both_readmes_have_the_same_links_and_figures() {
    Pattern fact = Pattern.compile("\\]\\((?!README)[^)]*\\)|\\d+[.,]\\d+|`[^`\\n]+`");
    Function<String, List<String>> facts =
        file ->
            fact.matcher(Project.text(file)).results().map(MatchResult::group).sorted().toList();
    assertThat(facts.apply("README.zh-CN.md")).isEqualTo(facts.apply("README.md"));
  }

  @Test
  void mechanisms_name_existing_code_and_tests() {
    List<String> words = Project.quotedWords(rows(Project.text("docs/internals/mechanisms.md")));
    assertThat(CodeNames.ofProject().unknown(words)).isEmpty();
  }

  @Test
  void mechanisms_have_a_row_for_each_service_of_the_survey() {
    Stream<String> services =
        Project.text("docs/internals/mechanisms.md")
            .lines()
            .filter(row -> row.startsWith("| M12."));

    assertThat(String.join("\n", services.toList()))
        .contains("etcd", "Chubby", "ZooKeeper", "GFS", "Zab", "Boxwood");
  }

  @Test
  void mechanisms_name_existing_folders() {
    assertThat(
            Pattern.compile("the (?:folder|directory) `?([\\w/-]+)")
                .matcher(Project.text("docs/internals/mechanisms.md"))
                .results())
        .allSatisfy(found -> assertThat(Project.ROOT.resolve(found.group(1))).isDirectory());
  }

  @Test
  void the_map_names_existing_members() {
    List<String> members =
        Project.quotedWords(Project.text("ARCHITECTURE.md")).stream()
            .filter(word -> word.matches("[A-Z]\\w*(\\.\\w+)+"))
            .filter(word -> !word.endsWith(".md"))
            .toList();
    assertThat(members).isNotEmpty();
    assertThat(CodeNames.ofProject().unknown(members)).isEmpty();
  }

  @Test
  void commands_run_existing_tests() {
    List<String> tests =
        documents().stream()
            .flatMap(document -> NAMED_TEST.matcher(Project.text(document)).results())
            .map(found -> found.group(1))
            .toList();
    assertThat(tests).isNotEmpty();
    assertThat(CodeNames.ofProject().unknown(tests)).isEmpty();
  }

  // ---- the rules find what they look for

  @Test
  void a_broken_link_is_detected() {
    String text =
        "[a](README.md) [b](docs/none.md) [c](https://etcd.io) [d](ARCHITECTURE.md#words) [e](ARCHITECTURE.md#a-put)";
    assertThat(deadLinks(Project.ROOT.resolve("x.md"), text))
        .containsExactly("docs/none.md", "ARCHITECTURE.md#words");
  }

  @Test
  void the_commit_of_a_release_is_detected() {
    String commit = ListedRelease.previous().commit();
    String abbreviated = commit.substring(0, 7);
    assertThat(
            commitsOfReleases("`%s`, %s, member 8e9e05c52164694d".formatted(abbreviated, commit)))
        .containsExactly(abbreviated, commit);
  }

  @Test
  void java_that_is_not_quoted_is_detected() {
    String invented = "int answer() {\n  return 42;\n}\n";
    assertThat(unquotedBlocks("words\n```java\n" + invented + "```\nwords"))
        .containsExactly(invented);
    assertThat(unquotedBlocks("```java\npublic void start() {\n  node.start();\n}\n```")).isEmpty();
  }

  @Test
  void an_artifact_that_is_not_installed_is_found() {
    assertThat(
            unknownArtifacts(
                "`io.quorate:quorate-client` io.quorate:quorate-app"
                    + " \"io.quorate:quorate-bom:0.0\""))
        .containsExactly("io.quorate:quorate-app", "io.quorate:quorate-bom:0.0");
  }

  @Test
  void known_and_unknown_names_are_distinguished() {
    assertThat(
            CodeNames.ofProject()
                .unknown(
                    List.of(
                        "protocol",
                        "Raft",
                        "Effect.Persist",
                        "Effect.Persist.then",
                        "Engine.step",
                        "RaftPaperTest",
                        "figure-7",
                        "Raft.noSuchMethod",
                        "NoSuchClass",
                        "no-such-scenario")))
        .containsExactly("Raft.noSuchMethod", "NoSuchClass", "no-such-scenario");
  }

  private static List<String> commitsOfReleases(String text) {
    List<ListedRelease> releases = ListedRelease.all();
    return COMMIT
        .matcher(text)
        .results()
        .map(MatchResult::group)
        .filter(word -> releases.stream().anyMatch(release -> release.commit().startsWith(word)))
        .toList();
  }

  private static List<String> deadLinks(Path document, String text) {
    return LINK.matcher(text)
        .results()
        .filter(link -> !exists(document, link.group(1), link.group(2)))
        .map(link -> link.group(1) + (link.group(2) == null ? "" : "#" + link.group(2)))
        .toList();
  }

  /// @param anchor null if the link has none
  private static boolean exists(Path document, String file, String anchor) {
    Path target = file.isEmpty() ? document : document.resolveSibling(file);
    return Files.exists(target)
        && (anchor == null
            || Project.text(target)
                .lines()
                .filter(line -> line.startsWith("#"))
                .map(line ->
                    line.toLowerCase(Locale.ROOT)
                        .replaceAll("^#+ |[^\\p{L}\\d_ -]", "")
                        .replace(' ', '-'))
                .anyMatch(anchor::equals));
  }

  /// Artifacts that the BOM does not list, and those with another version than the BOM's.
  private static List<String> unknownArtifacts(String text) {
    String bom = Project.text("libraries/bom/pom.xml");
    return ARTIFACT
        .matcher(text)
        .results()
        .filter(found ->
            !bom.contains("<artifactId>" + found.group(1) + "</artifactId>")
                || (found.group(2) != null
                    && !bom.contains("<version>" + found.group(2) + "</version>")))
        .map(MatchResult::group)
        .toList();
  }

  /// Blocks of Java and XML that are no part of an example, however far they are indented.
  private static List<String> unquotedBlocks(String text) {
    List<String> examples =
        Stream.of("examples/src", "examples/projects", MESSAGE_BANK)
            .flatMap(folder -> Project.files(Project.ROOT.resolve(folder), "").stream())
            .filter(file -> file.toString().matches(".*(\\.java|/pom\\.xml)"))
            .map(file -> unindented(Project.text(file)))
            .toList();
    return QUOTE
        .matcher(text)
        .results()
        .map((MatchResult block) -> block.group(1))
        .filter(block -> examples.stream().noneMatch(each -> each.contains(unindented(block))))
        .toList();
  }

  private static String unindented(String text) {
    return text.replaceAll("(?m)^ +", "");
  }

  private static String rows(String markdown) {
    return String.join("\n", markdown.lines().filter(line -> line.startsWith("|")).toList());
  }
}

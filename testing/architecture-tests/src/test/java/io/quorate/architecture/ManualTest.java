package io.quorate.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The pages outside `docs/internals` are for users, and about the product.
class ManualTest {
  private static final Pattern TEST_CLASS = Pattern.compile("\\b[A-Z]\\w*Test\\b");

  /// Examples may show the tests of a user's application.
  private static final Pattern JAVA_EXAMPLE = Pattern.compile("```java\\n.*?```", Pattern.DOTALL);

  static List<Path> pages() {
    Path docs = Project.ROOT.resolve("docs");
    return Project.files(docs, ".md").stream()
        .filter(page -> !page.startsWith(docs.resolve("internals")))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("pages")
  void a_page_names_no_test_class(Path page) {
    assertThat(testClasses(Project.text(page))).as("%s", page).isEmpty();
  }

  @Test
  void a_test_class_is_found_outside_of_examples() {
    String page =
        "Test it: `BankTest`\n```java\nclass ShopTest {}\n```\n    mvn -DskipTests -Dtest=LogTest";
    assertThat(testClasses(page)).containsExactly("BankTest", "LogTest");
  }

  private static List<String> testClasses(String page) {
    return TEST_CLASS
        .matcher(JAVA_EXAMPLE.matcher(page).replaceAll(""))
        .results()
        .map(MatchResult::group)
        .toList();
  }
}

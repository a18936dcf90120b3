package io.quorate.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.campaign.SampleProject.Result;
import io.quorate.testsupport.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs `.ci/run` with the real Maven, this project's POM and `test-support`, on a small module
/// whose classes run in parallel. A script stands in for the static checks.
@SystemTest
class CiScriptTest {
  @TempDir private Path root;
  private SampleProject project;
  private final List<Path> failing = new ArrayList<>();

  @BeforeEach
  void createProject() throws Exception {
    project = SampleProject.in(root);
    project.copy("testing/test-support/pom.xml", "testing/test-support/src");
    project.copy("testing/campaign/src/main", "testing/campaign/target/classes");
    project.pom("testing/test-support", "one");
    project.module(
        "one", "<properties><quorate.test.parallel>true</quorate.test.parallel></properties>");
    project.script(".ci/maven", "");
    project.script("bin/shellcheck", "");
  }

  @Test
  void a_failure_shows_its_output_and_a_pass_is_quiet_and_recorded() throws Exception {
    fails("Method", "", "@Test void a() { %s }");
    fails("SetUp", "", "@BeforeAll static void all() { %s }\n@Test void a() {}");
    fails("Constructor", "", "ConstructorTest() { %s }\n@Test void a() {}");
    fails("Outer", "", "@Nested class Inner {\n@Test void a() { %s } }");
    fails("Factory", "", "@TestFactory DynamicTest a() { %s return null; }");
    fails(
        "Generated",
        "",
        "@TestFactory DynamicTest a() { return DynamicTest.dynamicTest(\"b\", () -> { %s }); }");
    fails(
        "Parameters",
        "@ParameterizedClass @ValueSource(ints = 1)",
        "@Parameter int n;\n@BeforeParameterizedClassInvocation static void each() { %s }\n"
            + "@Test void a() {}");
    fails(
        "Stackless",
        "",
        "@Test void a() { try { %s } catch (AssertionError e) {"
            + " throw new RuntimeException(\"planted\", null, false, false) {}; } }");
    fails(
        "Seed",
        "",
        "static { System.out.println(\"begins with -Dquorate.seed=17\"); }\n@Test void a() { %s }");

    Result failed = project.run(".ci/run");

    assertThat(failed.exitCode()).isOne();
    assertThat(failed.output())
        .contains("begins with -Dquorate.seed=17")
        .containsPattern("Tests run: [0-9]+, Failures: [1-9][0-9]*, Errors: [0-9]+, Skipped: 0\n");
    for (Path source : failing) {
      // Under the name of its own class: another failure may show the same line.
      String name = source.getFileName().toString().replace(".java", "");
      assertThat(failed.output())
          .containsPattern("sample\\." + name + " .*parallel:(\n  .*)*\n  log of " + name);
      Files.delete(source);
    }
    assertThat(root.resolve("target/campaign")).doesNotExist();

    String prints = "System.out.println(\"noise\"); System.err.println(\"noise\");";
    project.test("one", "Plain", "", "@Test void a() { " + prints + " }");
    project.test(
        "one", "Amount", "", "@Test void a() { io.quorate.testsupport.Effort.amount(1, 2); }");
    project.test("one", "Excluded", "@Tag(\"rewrite\")", "@Test void a() {}");
    project.write(
        "one/target/surefire-reports/TEST-sample.ExcludedTest.xml",
        "<testsuite><testcase name=\"of an earlier build\"/></testsuite>");

    project.script(".ci/maven", "echo '[ERROR] a static check'; exit 3");
    Result unchecked = project.run(".ci/run");
    assertThat(unchecked.exitCode()).isEqualTo(3);
    assertThat(unchecked.output()).contains("a static check");
    assertThat(root.resolve("target/campaign")).doesNotExist();
    project.script(".ci/maven", "");

    Result passed = project.run(".ci/run");

    assertThat(passed.output())
        .contains("Tests run: 2, Failures: 0, Errors: 0, Skipped: 0\n", "takes over 1 of 3")
        .doesNotContain("noise");
    assertThat(passed.exitCode()).isZero();
    assertThat(project.run(".ci/campaign", "--left").output())
        .endsWith("  one: AmountTest ExcludedTest\n");
  }

  /// Writes a class that prints a line from another thread and then fails, at `%s` in its body.
  private void fails(String name, String annotations, String body) throws IOException {
    String statements =
        """
        java.util.concurrent.CompletableFuture.runAsync(
            () -> System.err.println("log of %sTest.java")).join();
        Assertions.fail("planted");
        """
            .formatted(name);
    failing.add(project.test("one", name, annotations, body.formatted(statements)));
  }
}

package io.quorate.campaign;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testsupport.Checkout;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A script takes the place of Maven, for the cases that the real one rarely shows.
class CampaignVerdictTest {
  private static final String REPORT = "> \"$reports/TEST-sample.OneTest.xml\"";
  private static final String PASSES = "echo '<testsuite><testcase/></testsuite>' " + REPORT;

  @TempDir private Path root;
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  @BeforeEach
  void createProject() throws IOException {
    new SampleProject(root).script(".ci/tree", "echo 1234");
    Files.writeString(root.resolve("pom.xml"), "<module>core/one</module>");
    Path tests = Files.createDirectories(root.resolve("core/one/src/test/java/sample"));
    Files.writeString(tests.resolve("OneTest.java"), "class OneTest {\n  @Test void a() {}\n}");
  }

  /// Sets what Maven does when it builds, and when it tests.
  private void maven(String build, String test) throws IOException {
    new SampleProject(root)
        .script(
            ".ci/maven",
            """
            for argument; do reports=${argument#-Dquorate.test.reports=}; done
            if [ "$1" = verify ]; then %s; else %s; fi
            """
                .formatted(build, test));
  }

  private int campaign(String... arguments) throws IOException, InterruptedException {
    output.reset();
    return Campaign.run(
        root, root.resolve("results"), List.of(arguments), new PrintStream(output, true, UTF_8));
  }

  private String output() {
    return output.toString(UTF_8);
  }

  @Test
  void what_has_passed_is_not_left() throws Exception {
    maven("true", PASSES);
    assertThat(campaign("--left")).isOne();
    assertThat(output()).contains("  core/one: OneTest");

    assertThat(campaign("tests")).isZero();
    assertThat(campaign("--left")).isZero();
  }

  @Test
  void good_reports_do_not_count_if_maven_fails() throws Exception {
    maven("true", PASSES + "; exit 137");
    assertThat(campaign()).isOne();
    assertThat(output()).contains("Maven exited with code 137");
    assertThat(campaign("--left")).isOne();
  }

  @Test
  void the_report_of_an_earlier_run_does_not_count() throws Exception {
    maven("true", PASSES);
    assertThat(campaign()).isZero();

    maven("true", "true");
    assertThat(campaign("--again")).isOne();
    assertThat(output()).contains("OneTest did not run");
    assertThat(campaign("--left")).isOne();
  }

  @Test
  void a_report_without_test_cases_is_not_a_pass() throws Exception {
    maven("true", "echo '<testsuite tests=\"0\" failures=\"0\"/>' " + REPORT);
    assertThat(campaign()).isOne();
    assertThat(output()).contains("OneTest did not run");
  }

  @Test
  void a_report_that_was_cut_off_is_not_a_pass() throws Exception {
    maven("true", "echo '<testsuite><testcase/>' " + REPORT);
    assertThat(campaign()).isOne();
    assertThat(output()).contains("OneTest has an incomplete report");
  }

  @Test
  void no_stage_runs_after_a_failed_build() throws Exception {
    maven("exit 1", PASSES);
    assertThat(campaign()).isOne();
    assertThat(output()).containsPattern("build +FAILED").doesNotContain("passed");
  }

  @Test
  void a_run_that_hangs_is_killed() throws Exception {
    maven("sleep 600", "true");
    Maven maven = new Maven(root, root.resolve("log"), Duration.ofMillis(200));
    assertThat(maven.build(TestClass.in(root))).get().asString().startsWith("Maven was killed");
  }

  @Test
  void a_slow_run_is_killed_only_when_no_further_class_ends() throws Exception {
    maven("true", "sleep 600");
    Maven maven = new Maven(root, root.resolve("log"), Duration.ofMillis(50));
    AtomicInteger looks = new AtomicInteger();
    Maven.Progress threeClassesEnd = () -> Math.min(3, looks.incrementAndGet());

    assertThat(maven.test(TestClass.in(root), List.of(), threeClassesEnd)).isPresent();
    assertThat(looks).hasValueGreaterThan(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--time=0", "--unknown", "core/two", "speed", "("})
  void wrong_arguments_are_refused(String argument) throws Exception {
    assertThat(campaign("core/one", argument)).isEqualTo(64);
    assertThat(output()).startsWith("campaign: ").hasLineCount(1);
  }

  @ParameterizedTest
  @EnumSource(Stage.class)
  void the_nightly_run_has_each_stage(Stage stage) {
    assertThat(Checkout.ROOT.resolve(".github/workflows/ci.yml"))
        .content()
        .containsPattern("\\.ci/campaign --nightly --time=[0-9]+ " + stage.word() + "\"");
  }

  @Test
  void each_stage_of_this_project_has_classes_whose_reports_are_distinct() throws IOException {
    List<TestClass> classes = TestClass.in(Checkout.ROOT);
    assertThat(classes.stream().map(Stage::of).distinct()).containsOnly(Stage.values());
    assertThat(classes).extracting(TestClass::name).doesNotHaveDuplicates();
  }

  /// Together, the benchmarks take longer than the campaign waits for the end of a class.
  @Test
  void each_benchmark_of_this_project_has_its_own_class() throws IOException {
    assertThat(TestClass.in(Checkout.ROOT))
        .filteredOn(test -> Stage.of(test) == Stage.SPEED)
        .hasSizeGreaterThan(1)
        .allSatisfy(test ->
            assertThat(Checkout.ROOT.resolve(test.path())).content().containsOnlyOnce("@Test"));
  }
}

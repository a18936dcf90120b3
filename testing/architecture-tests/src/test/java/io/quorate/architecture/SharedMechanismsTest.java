package io.quorate.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The mechanisms of the module `bytes` have no second implementation. Examples are exempt, because
/// they use only the public API.
class SharedMechanismsTest {
  /// The campaign is compiled before any module, and the tests of `bytes` need `test-support`.
  @Test
  void processes_are_started_by_child() {
    assertThat(sourcesWith("src", "new ProcessBuilder\\(|getRuntime\\(\\)\\.exec"))
        .containsOnly("Child", "Maven", "Tree", "SampleProject", "WorkerJvm", "Minio");
  }

  /// An inherited stream reaches the console even if the test passes; see `ChildOutput`.
  @Test
  void the_children_of_tests_inherit_no_stream() {
    assertThat(sourcesWith("src/test", "Redirect\\.INHERIT|\\.inheritIO\\(")).isEmpty();
  }

  /// The log orders its own syncs, and a fault must reach its process without the delay of a sync.
  @Test
  void files_are_replaced_by_durable_files() {
    assertThat(sourcesWith("src/main", "ATOMIC_MOVE|\\.force\\(true\\)"))
        .containsOnly("DurableFiles", "FileDisk", "FaultAgent");
  }

  @Test
  void no_format_string_replaces_json_text() {
    assertThat(sourcesWith("src/main", "\\{\\\\?\"\\w+\\\\?\": ?(\\\\?\")?%[sd]")).isEmpty();
  }

  /// `Scaling` stores its form in the annotations of claims, which must stay valid in an upgrade.
  @Test
  void timelines_are_printed_by_timeline_text() {
    assertThat(
            sourcesWith(
                "src/main",
                "timeline %\\d*x|(toHexString|%\\d*x\"\\.formatted)\\([\\w.()]*[tT]imeline"))
        .containsOnly("Scaling");
  }

  private static List<String> sourcesWith(String folder, String regex) {
    Pattern pattern = Pattern.compile(regex);
    return Project.modules().stream()
        .flatMap(module -> Project.files(Project.folder(module).resolve(folder), ".java").stream())
        .filter(file -> !file.startsWith(Project.folder("examples").resolve("src/main")))
        .filter(file -> pattern.matcher(Project.text(file)).find())
        .map(file -> file.getFileName().toString().replace(".java", ""))
        .toList();
  }
}

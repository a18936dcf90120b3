package io.quorate.architecture.surface;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Project;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.runtime.version.Format;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/// Every version of a format belongs to a cluster version.
class FormatAssignmentTest {
  @Test
  void the_newest_version_of_each_format_is_assigned_to_a_release() {
    assertThat(FormatSurface.FORMATS)
        .extracting(FormatSurface.Entry::format)
        .containsExactlyInAnyOrder(Format.values());
    for (FormatSurface.Entry entry : FormatSurface.FORMATS) {
      assertThat(entry.format().newestAt(ClusterVersion.LATEST))
          .as(
              "assign the new version of Format.%s to release %s, and write it only when newestAt allows it",
              entry.format(), ClusterVersion.LATEST)
          .isEqualTo(FormatSurface.newest(entry));
    }
  }

  @Test
  void the_latest_cluster_version_is_the_number_of_this_build() throws IOException {
    assertThat(Files.readString(Project.ROOT.resolve("pom.xml")))
        .as("raise ClusterVersion.LATEST together with the version of the project")
        .containsPattern(
            "<artifactId>quorate</artifactId>\\s*<version>\\Q%s.".formatted(ClusterVersion.LATEST));
  }
}

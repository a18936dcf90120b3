package io.quorate.simulator.server;

import io.quorate.testsupport.SlowTest;
import io.quorate.testsupport.defect.DefectTests;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// The planted defects that need whole servers, or the Java client
/// (`docs/internals/planted-defects.md`).
class PlantedServerDefectsTest {
  private static final List<String> SAMPLE =
      List.of("watch-resumed-at-last-event", "reads-not-validated", "page-index-packs-revisions");

  @TempDir private Path folder;

  @SlowTest
  @TestFactory
  Stream<DynamicTest> the_simulator_finds_the_defect() {
    return DefectTests.of(new ServerDefectRun(), SAMPLE, folder);
  }
}

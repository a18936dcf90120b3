package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.LocalCluster;
import io.quorate.testsupport.Checkout;
import io.quorate.testsupport.SystemTest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The launcher tells the server whether its caches may grow with the heap.
@SystemTest
class CacheSizeProcessTest {
  @TempDir private Path folder;

  /// The percentage is the option of the systemd unit and of the image.
  @ParameterizedTest
  @CsvSource({"'', '', 96, 96", "4Gi, '', 300, 450", "'', -XX:MaxRAMPercentage=50, 700, 950"})
  void caches_follow_a_heap_whose_size_was_chosen(
      String memory, String option, long mebibytesMin, long mebibytesMax) {
    List<String> command =
        List.of(
            "env",
            "QUORATE_MEMORY=" + memory,
            "QUORATE_JAVA_OPTS=-XX:TieredStopAtLevel=1 -XX:MaxRAM=16g -XX:ActiveProcessorCount=4 "
                + option,
            Checkout.ROOT.resolve("quorate").toString(),
            "server");
    try (LocalCluster cluster = new LocalCluster(folder, 1, command, List.of())) {
      cluster.start();
      double bytes =
          Metrics.metric(
              cluster.nodes().getFirst(), "quorate_memory_bytes_max{account=\"caches\"}");
      assertThat((long) bytes >> 20).isBetween(mebibytesMin, mebibytesMax);
    }
  }
}

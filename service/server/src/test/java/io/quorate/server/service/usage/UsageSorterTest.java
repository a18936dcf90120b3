package io.quorate.server.service.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.state.KeyUsage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UsageSorterTest {
  @ParameterizedTest
  @ValueSource(ints = {2000, 20_000, 1_000_000})
  void the_last_change_of_a_key_is_live_with_any_number_of_runs(
      int bufferBytes, @TempDir Path folder) throws IOException {
    Random random = new Random(bufferBytes);
    Map<Bytes, KeyUsage> expected = new TreeMap<>();
    List<KeyUsage> sorted = new ArrayList<>();
    try (UsageSorter sorter = new UsageSorter(folder, bufferBytes)) {
      for (int bytes = 1; bytes < 2000; bytes++) {
        Bytes key = Bytes.utf8("k" + random.nextInt(300));
        KeyUsage change =
            random.nextBoolean() ? new KeyUsage(key, bytes, 0, 0) : new KeyUsage(key, 0, 1, bytes);
        sorter.add(change);
        expected.merge(key, change, KeyUsage::followedBy);
      }
      sorter.drainTo(sorted::add);
    }

    assertThat(sorted).containsExactlyElementsOf(expected.values());
    assertThat(folder).isEmptyDirectory();
  }
}

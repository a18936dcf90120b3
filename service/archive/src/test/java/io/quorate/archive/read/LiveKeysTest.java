package io.quorate.archive.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.KeyValue;
import io.quorate.kv.RangeSize;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LiveKeysTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(longs = {1, 5_000, LiveKeys.MEMORY_BYTES})
  void the_result_does_not_depend_on_the_memory(long memoryBytes) throws IOException {
    Random random = new Random(1);
    Map<Bytes, KeyValue> model = new HashMap<>();
    try (LiveKeys keys = new LiveKeys(folder, 1, memoryBytes)) {
      for (long revision = 2; revision < 20_000; revision++) {
        Bytes key = Bytes.utf8("k".repeat(100) + random.nextInt(300));
        KeyValue former = model.remove(key);
        if (former != null && random.nextInt(4) == 0) {
          keys.add(KeyValue.deletion(key, revision));
        } else {
          model.put(
              key,
              new KeyValue(
                  key,
                  Bytes.utf8("v" + revision),
                  2,
                  revision,
                  former == null ? 1 : former.version() + 1,
                  0));
          keys.add(model.get(key));
        }
      }
      keys.add(KeyValue.deletion(Bytes.utf8("never written"), 20_000));

      RangeSize size =
          new RangeSize(
              model.size(), model.values().stream().mapToLong(each -> each.value().length()).sum());
      assertThat(keys.finish())
          .isEqualTo(
              new LiveKeys.Figures(
                  size, model.values().stream().mapToLong(LiveKeys::hash).sum(), 20_000));
    }
  }

  @Test
  void a_version_may_jump_only_within_one_revision() throws IOException {
    Bytes key = Bytes.utf8("/znode");
    try (LiveKeys keys = new LiveKeys(folder, 1, LiveKeys.MEMORY_BYTES)) {
      keys.add(new KeyValue(key, Bytes.EMPTY, 2, 2, 1, 0));
      keys.add(new KeyValue(key, Bytes.EMPTY, 2, 2, 100, 0));
      keys.add(new KeyValue(key, Bytes.EMPTY, 2, 3, 102, 0));
      assertThat(keys.finish().brokenAt()).isEqualTo(3);
    }
  }
}

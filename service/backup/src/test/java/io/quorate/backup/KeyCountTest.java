package io.quorate.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.EtcdBackupTest.Original;
import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.state.KvStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The keys of a history are counted without keeping them.
class KeyCountTest {
  @Test
  void the_count_is_that_of_the_store_after_each_put_deletion_and_compaction() {
    Random random = new Random(1);
    KvStore store = new KvStore();
    for (int step = 0; step < 2000; step++) {
      Bytes key = Bytes.utf8("k" + random.nextInt(10));
      Command command =
          switch (random.nextInt(8)) {
            case 0 -> new Command.Compact(store.revision() - random.nextInt(4), false);
            case 1, 2 -> new Command.DeleteRange(key, Bytes.utf8("k" + random.nextInt(10)), false);
            default -> new Command.Put(key, key);
          };
      var _ = store.apply(command);
      KeyCount count = new KeyCount(store.compactRevision());
      store.snapshot().history().forEachRemaining(entry -> count.add(entry.kv()));
      assertThat(count.keys()).as("step %d", step).isEqualTo(store.view().count());
    }
  }

  @Test
  void the_files_of_etcd_are_counted_in_the_same_way(@TempDir Path folder) throws IOException {
    for (Original original : Original.values()) {
      try (EtcdBackup backup =
          EtcdBackup.open(original.unpackTo(folder.resolve(original.name())))) {
        Set<Bytes> keys = new HashSet<>();
        backup.changes((change, _) -> {
          var _ = change.isDeletion() ? keys.remove(change.key()) : keys.add(change.key());
        });
        assertThat(backup.keys()).isEqualTo(keys.size()).isPositive();
      }
    }
  }
}

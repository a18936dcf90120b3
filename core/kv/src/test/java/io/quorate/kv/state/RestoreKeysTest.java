package io.quorate.kv.state;

import static io.quorate.bytes.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.kv.Command;
import io.quorate.kv.HistoryEntry;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvResponse;
import io.quorate.kv.format.KvCodec;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestoreKeysTest {
  private final KvStore store = new KvStore();

  private static KeyValue key(String name, long revision, long lease) {
    return new KeyValue(utf8(name), utf8("v"), 2, revision, 3, lease);
  }

  private void restore(long afterRevision, long revision, KeyValue... keys) {
    assertThat(
            store.apply(
                KvCodec.encode(new Command.RestoreKeys(afterRevision, revision, List.of(keys)))))
        .isEqualTo(new KvResponse.Commit(store.revision()));
  }

  @Test
  void keys_keep_their_revisions_and_a_repeated_part_has_no_effect() {
    restore(1, 7, key("b", 7, 0), key("a", 7, 0));
    restore(7, 1L << 40, key("c", 9, 0));
    restore(1, 7, key("b", 7, 0), key("a", 7, 0));

    assertThat(store.revision()).isEqualTo(1L << 40).isEqualTo(store.compactRevision());
    assertThat(store.snapshot().history())
        .toIterable()
        .containsExactly(
            new HistoryEntry(key("b", 7, 0), 0),
            new HistoryEntry(key("a", 7, 0), 1),
            new HistoryEntry(key("c", 9, 0), 0));
  }

  @Test
  void invalid_parts_change_nothing() {
    restore(1, 9, key("a", 8, 0), key("b", 7, 0));
    restore(1, 6, key("a", 7, 0));
    restore(1, 9, key("a", 7, 5));
    restore(1, 9, KeyValue.deletion(utf8("a"), 7));
    restore(2, 9, key("a", 7, 0));

    assertThat(store.revision()).isOne();
    assertThat(store.bytesInUse()).isZero();
  }
}

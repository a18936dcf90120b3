package io.quorate.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KeyDigest;
import io.quorate.kv.KeyValue;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyDigestTest {
  private final KvStore store = new KvStore();

  private static KeyDigest of(KeyValue... versions) {
    KeyDigest.Builder digest = new KeyDigest.Builder();
    List.of(versions).forEach(digest::add);
    return digest.build();
  }

  private static KeyValue put(String key, String value, long revision) {
    return new KeyValue(Bytes.utf8(key), Bytes.utf8(value), 2, revision, 1, 0);
  }

  @Test
  void it_depends_on_keys_revisions_lengths_and_deletions_but_not_on_their_order() {
    KeyValue other = put("z", "", 3);
    assertThat(of(put("a", "", 2), other)).isEqualTo(of(other, put("a", "", 2)));
    assertThat(
            List.of(
                of(put("a", "", 2), other),
                of(put("b", "", 2), other),
                of(put("a", "1", 2), other),
                of(put("a", "", 2 + (1L << 32)), other),
                of(put("a", "", 3), put("z", "", 2)),
                of(KeyValue.deletion(Bytes.utf8("a"), 2), other)))
        .doesNotHaveDuplicates();
  }

  @Test
  void the_formula_is_that_of_stored_files() {
    assertThat(of(put("a", "1", 7_000_000_000L), KeyValue.deletion(Bytes.utf8("b"), 9)))
        .hasToString("2 versions of keys with digest 5198e7a246660d5d");
  }

  @Test
  void the_tree_and_the_log_agree_after_each_command() {
    Random random = new Random(1);
    for (int step = 0; step < 2000; step++) {
      Bytes key = Bytes.utf8("k" + random.nextInt(10));
      Command command =
          switch (random.nextInt(8)) {
            case 0 -> new Command.Compact(store.revision() - random.nextInt(4), false);
            case 1, 2 -> new Command.DeleteRange(key, Bytes.utf8("k5"), false);
            default -> new Command.Put(key, Bytes.utf8("v" + step));
          };
      var _ = store.apply(command);
      compareTreeAndLog();
    }
  }

  @Test
  void many_keys_take_several_steps() {
    for (int i = 0; i < 2000; i++) {
      var _ = store.apply(new Command.Put(Bytes.utf8(i + "k".repeat(2000)), Bytes.EMPTY));
    }
    assertThat(store.view().addLiving(Bytes.EMPTY, new KeyDigest.Builder())).isPresent();
    compareTreeAndLog();
  }

  private void compareTreeAndLog() {
    KvView view = store.view();
    KeyDigest.Builder history = new KeyDigest.Builder();
    KeyDigest.Builder living = new KeyDigest.Builder();
    view.history()
        .forEachRemaining(entry -> {
          history.add(entry.kv());
          if (view.isLiving(entry)) {
            living.add(entry.kv());
          }
        });
    KeyDigest.Builder ofTree = new KeyDigest.Builder();
    for (Optional<Bytes> key = Optional.of(Bytes.EMPTY); key.isPresent(); ) {
      key = view.addLiving(key.get(), ofTree);
    }
    assertThat(view.historyDigest()).isEqualTo(history.build());
    assertThat(ofTree.build()).isEqualTo(living.build());
  }
}

package io.quorate.kv.tree;

import static io.quorate.bytes.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.kv.Command;
import io.quorate.kv.KvResponse;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.state.KvStore;
import java.util.List;
import org.junit.jupiter.api.Test;

class SkipRevisionsTest {
  @Test
  void a_skip_keeps_the_keys_compacts_their_history_and_never_goes_back() {
    KvStore store = new KvStore();
    var _ = store.apply(new Command.Put(utf8("k"), utf8("old")));
    var _ = store.apply(new Command.Put(utf8("k"), utf8("new")));

    assertThat(store.apply(KvCodec.encode(new Command.SkipRevisions(1000))))
        .isEqualTo(new KvResponse.Commit(1000));
    var _ = store.apply(new Command.Put(utf8("l"), utf8("later")));
    for (long reached : List.of(7L, 1000L, 1001L)) {
      assertThat(store.apply(new Command.SkipRevisions(reached)))
          .isEqualTo(new KvResponse.Commit(1001));
    }

    assertThat(store.compactRevision()).isEqualTo(1000);
    assertThat(store.snapshot().history())
        .toIterable()
        .extracting(entry -> entry.kv().modRevision())
        .containsExactly(3L, 1001L);
  }

  @Test
  void a_tree_knows_the_zxids_that_it_has_skipped() throws Exception {
    TestTree tree = new TestTree();
    var _ = tree.run(TestTree.create("/a"));
    long last = tree.store.revision();

    var _ = tree.apply(new Command.SkipRevisions(1000));
    var _ = tree.apply(new Command.SkipRevisions(2000));
    var _ = tree.run(TestTree.create("/b"));

    for (KvStore store : List.of(tree.store, tree.restored())) {
      assertThat(store.revision()).isEqualTo(2001);
      assertThat(List.of(last, last + 1, 1999L, 2000L))
          .filteredOn(store.nodes()::isLost)
          .containsExactly(last + 1, 1999L);
      assertThat(store.nodes().zxids("/a")).isPresent();
    }
  }
}

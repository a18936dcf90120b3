package io.quorate.server.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.state.KvView;
import io.quorate.memory.Account;
import io.quorate.server.base.rpc.ReadEndedException;
import io.quorate.store.KvStateMachine;
import io.quorate.store.PageMemory;
import io.quorate.store.StoreOptions;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Reads that take long while keys are overwritten. Nodes are counted, not the heap.
class OpenViewsTest {
  private static final int KEYS = 3000;

  private final KvStore store = new KvStore();
  private Account account = new Account(Long.MAX_VALUE / 2);
  private OpenViews reads = new OpenViews(account);
  private final long bytesMax;

  /// The limit is one and a half times what a view can hold.
  OpenViewsTest() {
    overwrite(KEYS);
    LongRead read = begin();
    overwrite(KEYS);
    bytesMax = store.readers().memory() * 3 / 2;
    read.end();
    reads.removeOver(store);
    account = new Account(bytesMax);
    reads = new OpenViews(account);
  }

  private static Command.Put put(int key) {
    return new Command.Put(Bytes.utf8("key%06d".formatted(key)), Bytes.EMPTY);
  }

  private void overwrite(int keys) {
    for (int key = 0; key < keys; key++) {
      apply(key);
    }
    var _ = store.apply(new Command.Compact(store.revision(), false));
    while (store.continueCompaction()) {}
  }

  private void apply(int key) {
    var _ = store.apply(put(key));
    reads.charge(store);
  }

  private LongRead begin() {
    return reads.newRead(() -> false).begin(store);
  }

  @Test
  void only_the_reads_of_expired_views_end() {
    LongRead old = begin();
    apply(1);
    LongRead recent = begin();
    reads.endBefore(recent.number());
    recent.requireView();
    assertThatThrownBy(old::view).isInstanceOf(ReadEndedException.class);
  }

  @Test
  void one_read_goes_on_however_much_changes() {
    LongRead read = begin();
    long revision = read.view().revision();
    for (int i = 0; i < 5; i++) {
      overwrite(KEYS);
      begin().end();
    }
    assertThat(read.view().revision()).isEqualTo(revision);
    assertThat(read.view().count()).isEqualTo(KEYS);
    assertThat(store.readers().memory()).isBetween(bytesMax / 2, bytesMax);
    read.end();
    reads.removeOver(store);
    assertThat(store.readers().memory()).isZero();
  }

  @Test
  void the_first_read_goes_on_and_those_that_hold_most_end() {
    LongRead first = begin();
    overwrite(KEYS);
    LongRead second = begin();
    overwrite(KEYS);
    LongRead last = begin();
    apply(1);
    first.requireView();
    last.requireView();
    assertThatThrownBy(second::view).isInstanceOf(ReadEndedException.class);
  }

  @Test
  void a_read_that_holds_too_much_alone_ends_and_the_others_go_on() {
    LongRead read = begin();
    KvView view = read.view();
    account.part().add(bytesMax * 3 / 4); // another keyspace leaves three eighths of a view
    for (int key = 0; key < KEYS * 3 / 10; key++) {
      apply(key);
    }
    read.requireView();
    LongRead other = begin();
    for (int key = KEYS * 3 / 10; key < KEYS / 2; key++) {
      apply(key);
    }
    other.requireView();
    assertThatThrownBy(read::view).isInstanceOf(ReadEndedException.class);
    assertThatThrownBy(() -> view.hash(0)).isInstanceOf(ReadEndedException.class);
  }

  @Test
  void a_keyspace_leaves_room_for_the_views_of_others() {
    reads.setShared(true);
    for (int key = 0; key < 3 * KEYS; key++) {
      var _ = begin();
      apply(key % KEYS);
      assertThat(store.readers().memory()).isLessThanOrEqualTo(bytesMax - bytesMax / 9);
    }
  }

  @Test
  void readers_never_hold_more_than_the_limit() {
    SplittableRandom random = new SplittableRandom(1);
    List<LongRead> readers = new ArrayList<>();
    int ended = 0;
    for (int i = 0; i < 50_000; i++) {
      apply(random.nextInt(KEYS));
      assertThat(account.bytes()).isEqualTo(store.readers().memory()).isLessThanOrEqualTo(bytesMax);
      if (random.nextInt(100) == 0) {
        readers.add(begin());
      }
      if (random.nextInt(300) == 0 && !readers.isEmpty()) {
        LongRead read = readers.remove(random.nextInt(readers.size()));
        ended += read.isOver() ? 1 : 0;
        read.end();
      }
    }
    assertThat(ended).isPositive();
    readers.forEach(LongRead::end);
    reads.removeOver(store);
    assertThat(store.readers().memory()).isZero();
  }

  @Test
  void an_abandoned_read_holds_nothing() {
    boolean[] isAbandoned = new boolean[1];
    var _ = reads.newRead(() -> isAbandoned[0]).begin(store);
    overwrite(KEYS);
    isAbandoned[0] = true;
    reads.removeOver(store);
    assertThat(store.readers().memory()).isZero();
  }

  @Test
  void a_read_whose_call_fails_holds_nothing_even_if_it_began_twice() {
    LongRead read = begin();
    overwrite(KEYS / 2);
    var _ = read.begin(store);
    overwrite(KEYS / 2);

    read.endingWith(_ -> {}).fail(Status.UNAVAILABLE);
    reads.removeOver(store);
    reads.charge(store);

    assertThat(account.bytes()).isZero();
  }

  // ---- in a keyspace

  @Test
  void a_keyspace_ends_reads_when_they_overdraw_the_account() {
    account = new Account(40_000);
    reads = new OpenViews(account);
    LocalKeys local = new LocalKeys(reads, () -> 0);
    KvStateMachine state =
        new KvStateMachine(StoreOptions.DEFAULT, PageMemory.withCaches(0), local);
    for (int i = 0; i < 1000; i++) {
      var _ = state.apply(1 + i, KvCodec.encode(put(i)));
    }
    LongRead read = reads.newRead(() -> false).begin(state.store());
    long most = 0;
    for (int i = 1000; !read.isOver(); i++) {
      var _ = state.apply(1 + i, KvCodec.encode(put(i % 1000)));
      most = Math.max(most, account.bytes());
    }
    assertThat(most).isBetween(30_000L, 40_000L);
    assertThat(account.bytes()).isZero();
  }

  /// Old keys, new keys and what reads hold would not fit into memory together.
  @Test
  void reads_end_when_another_state_is_loaded() throws IOException {
    LocalKeys local = new LocalKeys(reads, () -> 0);
    KvStateMachine state =
        new KvStateMachine(StoreOptions.DEFAULT, PageMemory.withCaches(0), local);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    state.view().writeTo(out);
    LongRead read = reads.newRead(() -> false).begin(state.store());
    Runnable loaded = state.load(new ByteArrayInputStream(out.toByteArray()));
    assertThatThrownBy(read::view).isInstanceOf(ReadEndedException.class);
    LongRead late = reads.newRead(() -> false).begin(state.store());
    loaded.run();
    assertThatThrownBy(late::view).isInstanceOf(ReadEndedException.class);
  }
}

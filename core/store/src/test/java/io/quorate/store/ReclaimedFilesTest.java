package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Changes;
import io.quorate.kv.Command;
import io.quorate.kv.ExpiredViewException;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.state.KvView;
import io.quorate.wal.memory.MemoryDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A store on a disk that has no room for replaced files.
class ReclaimedFilesTest {
  private static final int KEYS = 500;

  private final TestFiles files = new TestFiles(new MemoryDisk());
  private final KvStore model = new KvStore();
  private final List<Long> expiries = new ArrayList<>();
  private final KvStateMachine state =
      new KvStateMachine(
          new StoreOptions(256, 1024, 16 << 10, 8 << 10, 0),
          PageMemory.withCaches(8 << 10),
          new KvStateMachine.Listener() {
            @Override
            public void onViewsExpired(long before) {
              expiries.add(before);
            }
          });

  ReclaimedFilesTest() throws IOException {
    state.useFiles(files);
    put(KEYS);
    settle();
  }

  private void apply(Command command) {
    assertThat(state.begin(0, KvCodec.encode(command)).complete()).isEqualTo(model.apply(command));
  }

  private void put(int keys) {
    for (int i = 0; i < keys; i++) {
      apply(new Command.Put(Bytes.utf8("key" + i), Bytes.wrap(new byte[100])));
    }
  }

  private void settle() throws IOException {
    do {
      state.runMaintenance();
    } while (files.proceed() || !state.store().isCompactionDone());
    var _ = state.view().files();
    state.runMaintenance();
  }

  private void replaceAllFiles() throws IOException {
    for (int i = 0; i < 6; i++) {
      put(KEYS);
      apply(new Command.Compact(model.revision(), false));
      settle();
    }
  }

  @Test
  void old_changes_expire_without_damage_and_commands_go_on() throws IOException {
    Changes old = state.store().changes();
    replaceAllFiles();
    assertThat(old.isExpiredFrom(1)).isFalse();
    files.reclaimReleased();

    assertThat(old.isExpiredFrom(1)).isTrue();
    assertThatThrownBy(() -> old.from(1)).isInstanceOf(ExpiredViewException.class);
    replaceAllFiles();
    while (model.continueCompaction()) {}
    assertThat(state.store().view().hash(0)).isEqualTo(model.view().hash(0));
    assertThat(files.damage).isEmpty();
  }

  @Test
  void files_of_keys_stay_readable_and_their_views_expire_once() throws IOException {
    KvView old = state.store().view();
    KeyFile file = state.log().keyFiles().files().getFirst().file();
    replaceAllFiles();
    put(1);
    KvView recent = state.store().view();
    assertThat(expiries).isEmpty();
    files.reclaimReleased();
    settle();

    assertThat(expiries).hasSize(1);
    assertThat(expiries.getFirst()).isBetween(old.number() + 1, recent.number());
    assertThat(file.read(0, Long.BYTES, 0).length()).isEqualTo(Long.BYTES);
  }

  @Test
  void a_scrub_skips_a_reclaimed_file() throws IOException {
    Segment old = state.log().segments().getFirst();
    replaceAllFiles();
    files.reclaimReleased();
    assertThat(old.check(_ -> true)).isTrue();
    assertThat(files.damage).isEmpty();
  }

  @Test
  void the_last_write_of_a_replaced_state_does_not_stop_the_node() throws IOException {
    files.finish();
    put(20);
    state.runMaintenance();
    state.log().close();
    files.reclaimReleased();
    assertThat(files.proceed()).isTrue();
    files.finish();
    assertThat(files.damage).isEmpty();
  }
}

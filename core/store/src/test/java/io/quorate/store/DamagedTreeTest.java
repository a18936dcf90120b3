package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.UnavailableValueException;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.tree.Acl;
import io.quorate.kv.tree.TreeChange;
import io.quorate.kv.tree.TreeRequest;
import io.quorate.kv.tree.TreeResult;
import io.quorate.wal.memory.MemoryDisk;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Changes of a node whose data are in a damaged file.
class DamagedTreeTest {
  private static final long SESSION = 1;
  private static final long ATTACHMENT = 2;
  private static final TreeChange SET_ACL =
      new TreeChange.SetAcl("/lost", List.of(new Acl(Acl.READ, "world", "anyone")), -1);

  private final MemoryDisk disk = new MemoryDisk();
  private final TestFiles files = new TestFiles(disk);
  private final KvStore store =
      new KvStore(
          new StoredChangeLog(
              new StoreOptions(128, 50, 1 << 20, 1 << 20, 0), PageMemory.withCaches(0), files));
  private final KvStore intact = new KvStore();

  DamagedTreeTest() throws IOException {
    for (KvStore each : List.of(store, intact)) {
      each.apply(new Command.AttachTreeSession(SESSION, Bytes.EMPTY, 10, true));
      each.apply(change(create("/lost", 200)));
      for (int i = 0; i < 20; i++) {
        each.apply(change(create("/node" + i, 60)));
        each.continueCompaction();
        files.finish();
      }
    }
    for (var file : files.created) {
      byte[] content = disk.content(file.name());
      for (int i = 50; i < content.length; i += 50) {
        content[i] ^= 1;
      }
      disk.put(file.name(), content);
    }
  }

  private static TreeChange create(String path, int length) {
    return new TreeChange.Create(
        path,
        Optional.of(Bytes.wrap(new byte[length])),
        List.of(Acl.OPEN),
        TreeChange.Mode.PERSISTENT,
        0);
  }

  private static Command.ChangeTree change(TreeChange... changes) {
    return new Command.ChangeTree(
        SESSION, ATTACHMENT, 1, List.of(), List.of(new TreeRequest(List.of(changes))), true);
  }

  /// Replicas that still have the data must do the same.
  private void applyToBoth(Command command) {
    KvResult result = store.apply(command);
    assertThat(((KvResponse.ChangeTree) result).answers().getFirst().results())
        .noneMatch(TreeResult.Failed.class::isInstance);
    assertThat(store.fingerprint(result)).isEqualTo(intact.fingerprint(intact.apply(command)));
    assertThat(store.revision()).isEqualTo(intact.revision());
  }

  @Test
  void data_are_replaced_and_nodes_deleted_without_the_former_data() {
    Command replace = change(new TreeChange.SetData("/lost", Optional.empty(), 0));
    assertThat(store.takesLong(replace)).isFalse();
    applyToBoth(replace);
    applyToBoth(change(new TreeChange.Delete("/lost", 1), new TreeChange.Delete("/node0", 0)));
    assertThat(files.damage).isEmpty();
  }

  @Test
  void permissions_change_even_if_the_answer_needs_lost_data() {
    assertThat(store.takesLong(change(SET_ACL))).isTrue();
    applyToBoth(change(create("/before", 1), SET_ACL));
    assertThat(files.damage).isNotEmpty();
  }

  @Test
  void permissions_change_later_if_the_answer_needs_data_of_another_member() {
    files.areOnlyCopy = false;
    Command command = change(create("/before", 1), SET_ACL);
    long revision = store.revision();
    assertThatThrownBy(() -> store.execute(command)).isInstanceOf(UnavailableValueException.class);
    store.complete();
    assertThat(store.revision()).isEqualTo(revision);
    applyToBoth(change(new TreeChange.SetData("/lost", Optional.empty(), 0)));
    applyToBoth(command);
  }
}

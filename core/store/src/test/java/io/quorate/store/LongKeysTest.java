package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvResult;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.state.KvStore;
import io.quorate.kv.tree.Acl;
import io.quorate.kv.tree.TreeChange;
import io.quorate.kv.tree.TreeRequest;
import io.quorate.memory.MemoryAccounts;
import io.quorate.memory.MemoryTable;
import io.quorate.memory.Share;
import io.quorate.runtime.Execution;
import io.quorate.runtime.StateMachine;
import io.quorate.runtime.version.ClusterVersion;
import io.quorate.testsupport.Seeds;
import io.quorate.wal.memory.FaultPlan;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.memory.Operation;
import io.quorate.wal.snapshot.StateFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Keys of which the tree holds only the heads, in pages of several blocks.
class LongKeysTest {
  private static final int KEY_BYTES = 300_000;
  private static final int KEYS = 16;
  private static final int ACCOUNT_BYTES = 2 * KEY_BYTES;
  private static final long LEASE = 7;
  private static final Bytes ALL = Bytes.wrap(new byte[1]);

  private final MemoryAccounts accounts =
      new MemoryAccounts(
          MemoryTable.ofHeap(1L << 30)
              .with(Share.PAGES, ACCOUNT_BYTES)
              .with(Share.CACHES, KEY_BYTES));
  private final PageMemory memory = new PageMemory(accounts);
  private final MemoryDisk disk = new MemoryDisk();
  private final TestFiles files = new TestFiles(disk);
  private final KvStateMachine state = newState(files);
  private final KvStore model = new KvStore();

  private int reads;
  private long peakBytes;

  /// Where keys differ.
  enum Shape {
    AT_THE_END,
    AT_THE_BEGINNING,
    /// Each branch has long bounds without a common prefix.
    AT_BOTH_ENDS,
    /// Each key shares more with its neighbour than the one before.
    ANYWHERE;

    Bytes key(int number) {
      byte[] key = filled(KEY_BYTES);
      switch (this) {
        case AT_THE_END -> key[KEY_BYTES - 1] = (byte) number;
        case AT_THE_BEGINNING -> key[1] = (byte) number;
        case AT_BOTH_ENDS -> {
          key[1] = (byte) (number / 5);
          key[KEY_BYTES - 1] = (byte) number;
        }
        case ANYWHERE -> key[KEY_BYTES / KEYS * number]++;
      }
      return Bytes.wrap(key);
    }
  }

  LongKeysTest() throws IOException {
    files.version = ClusterVersion.LATEST;
    disk.plan(operation -> {
      reads += operation.kind() == Operation.Kind.READ ? 1 : 0;
      if (operation.kind() == Operation.Kind.WRITE) {
        measure();
      }
      return FaultPlan.Fault.NONE;
    });
  }

  private KvStateMachine newState(TestFiles its) {
    KvStateMachine created =
        new KvStateMachine(new StoreOptions(512, 8192, 16 << 20, 1 << 20, 0), memory);
    created.useFiles(its);
    return created;
  }

  private static byte[] filled(int length) {
    byte[] key = new byte[length];
    Arrays.fill(key, (byte) 'k');
    return key;
  }

  private static Command.Put put(Bytes key, long lease) {
    return new Command.Put(key, Bytes.utf8("v"), lease, false, false, false);
  }

  private void measure() {
    peakBytes = Math.max(peakBytes, state.measureChangedPages());
  }

  private void apply(Command command) {
    assertThat(state.begin(0, KvCodec.encode(command)).complete()).isEqualTo(model.apply(command));
    measure();
    var _ = state.runMaintenance();
  }

  private void fill(Shape shape) {
    apply(new Command.GrantLease(LEASE, 10));
    for (int i = 0; i < KEYS; i++) {
      apply(put(shape.key(i * 7 % KEYS), i % 4 == 0 ? 0 : LEASE));
    }
  }

  private void snapshot() throws IOException {
    files.finish();
    var _ = state.view().files();
  }

  private void restart() throws IOException {
    files.finish();
    StateMachine.View view = state.view();
    ByteArrayOutputStream saved = new ByteArrayOutputStream();
    view.saveTo(saved);
    state.load(new ByteArrayInputStream(saved.toByteArray()), view.files()).run();
  }

  /// The calls of the node's thread must read no file.
  private void compact() throws IOException {
    apply(put(Bytes.utf8("last"), 0));
    apply(new Command.DeleteRange(Bytes.utf8("last")));
    apply(new Command.Compact(model.revision(), false));
    while (model.continueCompaction()) {}
    for (int i = 0; !state.store().isCompactionDone(); i++) {
      assertThat(i).as("steps of the compaction").isLessThan(1000);
      int before = reads;
      boolean isMore = state.runMaintenance();
      assertThat(reads).isEqualTo(before);
      if (!isMore && !files.proceed()) {
        snapshot();
      }
    }
    assertThat(state.store().bytesInUse()).isEqualTo(model.bytesInUse());
  }

  private List<Bytes> keysIn(Bytes from, Bytes end) {
    var found = (KvResponse.Range) state.store().view().range(new KvOperation.Range(from, end));
    return found.kvs().stream().map(KeyValue::key).toList();
  }

  /// A put has its key in the log of changes, in both trees, and in a new bound of each.
  @ParameterizedTest
  @EnumSource
  void the_account_is_exceeded_by_one_change_at_most(Shape shape) throws IOException {
    fill(shape);
    restart();
    assertThat(state.store().keysOf(LEASE)).containsExactlyElementsOf(model.keysOf(LEASE));
    apply(new Command.RevokeLease(LEASE));
    apply(new Command.DeleteRange(ALL, ALL, false));
    assertThat(state.store().view().hash(0)).isEqualTo(model.view().hash(0));
    compact();

    assertThat(peakBytes).isLessThan(ACCOUNT_BYTES + 5 * KEY_BYTES);
    assertThat(state.store().keys().footprint()).isLessThan(KEY_BYTES);
  }

  @Test
  void a_change_copies_only_the_heads_of_the_keys_on_its_path() throws IOException {
    fill(Shape.AT_BOTH_ENDS);
    restart();

    var _ = state.store().apply(put(Bytes.utf8("k"), LEASE));

    assertThat(state.measureChangedPages()).isLessThan(KEY_BYTES / 2);
  }

  @Test
  void a_deletion_of_keys_that_are_in_no_file_yet_may_pause() {
    for (int i = 0; i < 100; i++) {
      var _ = state.store().apply(put(Bytes.utf8("k".repeat(2000) + i), 0));
    }

    assertThat(state.store().takesLong(new Command.DeleteRange(ALL, ALL, false))).isTrue();
  }

  @Test
  void a_deletion_of_a_znode_with_a_long_acl_may_pause() {
    long session = 1;
    apply(new Command.AttachTreeSession(session, Bytes.utf8("password"), 10, true));
    long attachment = model.revision();
    Function<TreeChange, Command> command =
        change -> {
          List<TreeRequest> requests = List.of(new TreeRequest(List.of(change)));
          return new Command.ChangeTree(session, attachment, 0, List.of(), requests, false);
        };
    List<Acl> acl = List.of(Acl.OPEN, new Acl(Acl.READ, "digest", "u".repeat(10_000) + ":hash"));
    apply(
        command.apply(
            new TreeChange.Create("/a", Optional.empty(), acl, TreeChange.Mode.EPHEMERAL, 0)));

    assertThat(state.store().takesLong(command.apply(new TreeChange.Delete("/a", 0)))).isTrue();
    assertThat(state.store().takesLong(new Command.RevokeLease(session))).isTrue();
  }

  @Test
  void a_damaged_tail_is_read_from_the_other_half() throws IOException {
    fill(Shape.AT_THE_BEGINNING);
    restart();
    for (KeyFile.Durable file : state.log().keyFiles().files()) {
      StateFile half = file.first().file();
      byte[] content = disk.content(half.name());
      for (int at = 1000; at < content.length; at += 100_000) {
        content[at] ^= 1;
      }
      disk.put(half.name(), content);
    }

    assertThat(state.store().keysOf(LEASE)).containsExactlyElementsOf(model.keysOf(LEASE));
    assertThat(files.damage).isNotEmpty();
  }

  /// Otherwise a cached page would keep a deleted file open.
  @Test
  void tails_leave_a_file_together_with_their_pages() throws IOException {
    apply(put(Shape.AT_THE_END.key(0), 0));
    snapshot();
    KeyFile.Durable old = state.log().keyFiles().files().getLast();
    state.log().keyFiles().damaged(old.file(), old.first().file(), null);
    snapshot();

    old.parts().forEach(part -> disk.put(part.file().name(), new byte[0]));

    assertThat(state.store().keys().living(Shape.AT_THE_END.key(0))).isNotNull();
  }

  @Test
  void keyspaces_take_turns_with_huge_keys() throws IOException {
    TestFiles otherFiles = new TestFiles(new MemoryDisk());
    KvStateMachine other = newState(otherFiles);
    fill(Shape.AT_THE_END);
    restart();
    other.log().awaitTurn();
    apply(put(Bytes.utf8("short keys do not wait"), 0));
    long before = state.log().lastRevision();
    List<Long> whileWaiting = new ArrayList<>();
    files.whenIdleInPause =
        () -> {
          whileWaiting.add(state.log().lastRevision());
          other.release();
          assertThat(files.proceed()).as("the wait is ended by a write").isTrue();
        };

    apply(new Command.RevokeLease(LEASE));

    assertThat(whileWaiting).containsExactly(before);
    Execution<KvResult> next =
        newState(otherFiles).begin(0, KvCodec.encode(put(Shape.AT_THE_END.key(0), 0)));
    assertThat(next.complete()).as("the turn has ended").isInstanceOf(KvResponse.Put.class);
  }

  @Test
  void keys_around_the_length_of_a_head_keep_their_order() {
    var _ =
        Seeds.of(2, 8, 6).forEach(seed -> new LongKeysTest().run(new SplittableRandom(seed), seed));
  }

  private void run(SplittableRandom random, long seed) throws IOException {
    files.version = seed % 4 == 0 ? ClusterVersion.INITIAL : ClusterVersion.LATEST;
    TreeSet<Bytes> living = new TreeSet<>();
    TreeSet<Bytes> leased = new TreeSet<>();
    apply(new Command.GrantLease(LEASE, 10));
    for (int step = 0; step < 600; step++) {
      Bytes key = randomKey(random);
      Bytes end = living.stream().filter(k -> k.compareTo(key) > 0).skip(3).findFirst().orElse(key);
      switch (random.nextInt(60)) {
        case 0 -> restart();
        case 1, 2, 3 -> snapshot();
        case 4 -> compact();
        case 5, 6, 7 -> {
          apply(new Command.DeleteRange(key, end, random.nextBoolean()));
          living.subSet(key, end).clear();
          leased.retainAll(living);
        }
        case 8 -> {
          assertThat(state.store().keysOf(LEASE)).containsExactlyElementsOf(leased);
          apply(new Command.RevokeLease(LEASE));
          apply(new Command.GrantLease(LEASE, 10));
          living.removeAll(leased);
          leased.clear();
        }
        default -> {
          boolean hasLease = random.nextInt(3) == 0;
          apply(put(key, hasLease ? LEASE : 0));
          living.add(key);
          var _ = hasLease ? leased.add(key) : leased.remove(key);
        }
      }
      assertThat(keysIn(key, end)).containsExactlyElementsOf(living.subSet(key, end));
    }
    restart();
    assertThat(keysIn(ALL, ALL)).containsExactlyElementsOf(living);
    assertThat(state.store().view().hash(0)).isEqualTo(model.view().hash(0));
    // The cleaner of the state files refers to the disk, and its plan to these files.
    disk.plan(FaultPlan.NONE);
  }

  /// An entry of the lease index is eight bytes longer than its key.
  private static Bytes randomKey(SplittableRandom random) {
    int[] lengths = {2, 4088, 4089, 4096, 4097, 4098, 4105, 9000, 9001, 30_000};
    byte[] key = filled(lengths[random.nextInt(lengths.length)]);
    for (int left = random.nextInt(3); left > 0; left--) {
      int at = Math.min(key.length, lengths[random.nextInt(lengths.length)]) - 1;
      key[at] = (byte) random.nextInt(-1, 2);
    }
    return Bytes.wrap(key);
  }
}

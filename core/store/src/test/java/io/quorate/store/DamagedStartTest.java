package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Encoder;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.KvView;
import io.quorate.kv.LostValueException;
import io.quorate.runtime.StateMachine;
import io.quorate.wal.memory.FaultPlan;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.memory.Operation;
import io.quorate.wal.snapshot.StateFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A server without other members starts after one of its files was damaged. It must have all keys
/// that it had, no others, and all values except for the damaged ones.
@SuppressWarnings("deprecation") // a part of MissingParts is deprecated for users only
class DamagedStartTest {
  private static final int KEYS = 60;

  private final MemoryDisk disk = new MemoryDisk();
  private final StoreOptions options = new StoreOptions(300, 600, 4000, 5000, 0);
  private TestFiles files;
  private StateMachine.View view;
  private byte[] saved;
  private KvView expected;

  /// How many of the files have values. They come first.
  private int segments;

  private static Bytes key(int number) {
    return Bytes.utf8("key%02d".formatted(number));
  }

  @BeforeEach
  void write() throws IOException {
    copyKeysAndSave(write(options));
  }

  private void copyKeysAndSave(KvStateMachine state) throws IOException {
    // A start needs the changes after the last copy of the keys.
    while (state.status().copiedKeysRevision() < state.store().revision() - 10) {
      state.store().apply(new Command.Put(key(0), Bytes.wrap(new byte[100])));
      state.store().continueCompaction();
      files.finish();
    }
    save(state);
  }

  private KvStateMachine write(StoreOptions options) throws IOException {
    files = new TestFiles(disk);
    return write(options, files);
  }

  private static KvStateMachine write(StoreOptions options, TestFiles files) throws IOException {
    KvStateMachine state = new KvStateMachine(options, new PageCache(0));
    state.useFiles(files);
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 1500; i++) {
      int number = random.nextInt(KEYS);
      var _ =
          random.nextInt(4) == 0
              ? state.store().apply(new Command.DeleteRange(key(number), Bytes.EMPTY, false))
              : state.store().apply(new Command.Put(key(number), Bytes.wrap(new byte[i % 100])));
      if (i % 300 == 299) {
        var _ = state.store().apply(new Command.Compact(state.store().revision() - 20, false));
      }
      while (state.store().continueCompaction()) {}
      files.finish();
    }
    assertThat(state.status().cleanedFiles()).isPositive();
    return state;
  }

  private void save(KvStateMachine state) throws IOException {
    view = state.view();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    view.saveTo(out);
    saved = out.toByteArray();
    expected = state.store().view();
    segments = state.status().files();
  }

  private interface Damage {
    byte[] damaged(byte[] content);
  }

  /// Returns the number of lost values.
  private int lostAfter(int file, Damage damage) throws IOException {
    String name = view.files().get(file).file().name();
    byte[] content = disk.content(name);
    disk.put(name, damage.damaged(content.clone()));
    int lost = lostAfterStart();
    disk.put(name, content);
    return lost;
  }

  private int lostAfterStart() throws IOException {
    return lost(start().store().view());
  }

  private KvStateMachine start() throws IOException {
    KvStateMachine state = new KvStateMachine(options, new PageCache(0));
    state.useFiles(files);
    state.load(new ByteArrayInputStream(saved), view.files()).run();
    return state;
  }

  private int lost(KvView started) {
    assertThat(started.count()).isEqualTo(expected.count());
    int lost = 0;
    for (int i = 0; i < KEYS; i++) {
      KvOperation.Range request = new KvOperation.Range(key(i));
      List<KeyValue> before = ((KvResponse.Range) expected.range(request)).kvs();
      List<KeyValue> after = ((KvResponse.Range) started.range(request)).kvs();
      assertThat(after).as("%s", key(i)).hasSameSizeAs(before);
      try {
        assertThat(List.copyOf(after)).isEqualTo(before);
      } catch (LostValueException _) {
        lost++;
      }
    }
    return lost;
  }

  @Test
  void nothing_is_lost_with_a_copy_of_the_keys() throws IOException {
    for (int copy = segments; copy < view.files().size(); copy++) {
      assertThat(lostAfter(copy, _ -> new byte[0])).isZero();
      assertThat(lostAfter(copy, content -> flipped(content, content.length / 2))).isZero();
    }
  }

  /// Until a snapshot names another copy, each start depends on the only intact one.
  @Test
  void a_start_without_the_last_copy_of_the_keys_requests_a_snapshot_with_another()
      throws IOException {
    String last = view.files().getLast().file().name();
    disk.put(last, flipped(disk.content(last), 0));
    KvStateMachine state = start();
    do {
      while (state.store().continueCompaction()) {}
    } while (files.proceed());
    assertThat(files.requestedSnapshots).isPositive();
    assertThat(state.view().files()).extracting(part -> part.file().name()).doesNotContain(last);
  }

  /// The files of the last copy and of the one before it.
  private List<String> copiesOfKeys() throws IOException {
    List<StateFile.Part> named = view.files();
    return List.of(named.get(segments).file().name(), named.getLast().file().name());
  }

  @Test
  void nothing_is_lost_with_a_byte_of_each_copy_of_the_keys() throws IOException {
    SplittableRandom random = new SplittableRandom(8);
    List<String> copies = copiesOfKeys();
    List<byte[]> contents = copies.stream().map(disk::content).toList();
    for (int i = 0; i < 300; i++) {
      for (int copy = 0; copy < 2; copy++) {
        byte[] content = contents.get(copy).clone();
        disk.put(copies.get(copy), flipped(content, random.nextInt(content.length)));
      }
      assertThat(lostAfterStart()).isZero();
    }
  }

  /// The log may lack deletions, and their keys must not come back.
  @Test
  void a_start_without_a_copy_of_the_keys_fails() throws IOException {
    for (String copy : copiesOfKeys()) {
      disk.put(copy, new byte[0]);
    }
    assertThatThrownBy(this::start).isInstanceOf(IOException.class).hasMessageContaining("damaged");
  }

  @Test
  void nothing_is_lost_with_the_index_of_a_file() throws IOException {
    for (int i = 0; i < segments; i++) {
      assertThat(lostAfter(i, content -> flipped(content, content.length - 5))).isZero();
    }
  }

  /// The next snapshot names what such a start has found.
  @Test
  void nothing_is_lost_if_a_start_cannot_read_for_a_moment() throws IOException {
    StateMachine.View original = view;
    byte[] ofOriginal = saved;
    int[] left = {0};
    for (int step = 0; left[0] <= 0; step++) {
      left[0] = step;
      disk.plan(operation ->
          operation.kind() == Operation.Kind.READ && left[0]-- <= 0 && left[0] >= -5
              ? FaultPlan.Fault.FAILURE
              : FaultPlan.Fault.NONE);
      try {
        KvStateMachine state = start();
        disk.plan(FaultPlan.NONE);
        view = state.view();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        view.saveTo(out);
        saved = out.toByteArray();
        assertThat(lostAfterStart()).as("after read %d", step).isZero();
      } catch (IOException _) {
        disk.plan(FaultPlan.NONE); // the next start succeeds
      }
      view = original;
      saved = ofOriginal;
    }
  }

  @Test
  void values_outside_of_a_missing_or_short_file_are_served() throws IOException {
    int lost = 0;
    for (int i = 0; i < segments; i++) {
      int ofShort = lostAfter(i, content -> Arrays.copyOf(content, content.length / 2));
      int ofMissing = lostAfter(i, _ -> new byte[0]);
      assertThat(ofShort).isLessThanOrEqualTo(ofMissing);
      lost += ofMissing;
    }
    assertThat(lost).isBetween(1, expected.count());
  }

  /// Nothing tells with which revision the second one begins.
  @Test
  void adjacent_missing_files_hide_no_other_values() throws IOException {
    for (int i = 0; i < segments - 1; i++) {
      int ofFirst = lostAfter(i, _ -> new byte[0]);
      int ofSecond = lostAfter(i + 1, _ -> new byte[0]);
      String second = view.files().get(i + 1).file().name();
      byte[] content = disk.content(second);
      disk.put(second, new byte[0]);
      int ofBoth = lostAfter(i, _ -> new byte[0]);
      disk.put(second, content);
      assertThat(ofBoth).isEqualTo(ofFirst + ofSecond);
    }
  }

  @Test
  void one_page_is_lost_with_any_byte() throws IOException {
    SplittableRandom random = new SplittableRandom(2);
    for (int i = 0; i < 100; i++) {
      int file = random.nextInt(view.files().size());
      assertThat(lostAfter(file, content -> flipped(content, random.nextInt(content.length))))
          .isLessThan(10);
    }
  }

  /// The rest of the value may look like the beginning of a very long page.
  @Test
  void a_long_value_can_be_lost_with_the_index() throws IOException {
    KvStateMachine state = write(options);
    byte[] value = new byte[600_000];
    Arrays.fill(value, (byte) -1);
    state.store().apply(new Command.Put(key(1), Bytes.wrap(value)));
    for (int i = 0; i < 100; i++) { // more than a file
      state.store().apply(new Command.Put(key(2), Bytes.wrap(new byte[100])));
    }
    copyKeysAndSave(state);
    int file = 0;
    while (disk.content(view.files().get(file).file().name()).length < value.length) {
      file++;
    }
    Damage ofValueAndIndex =
        content -> flipped(flipped(content, content.length - value.length), content.length - 5);
    assertThat(lostAfter(file, ofValueAndIndex)).isBetween(1, 10);
  }

  /// Nobody has found the damage before, so no copy of the keys has followed.
  @Test
  void one_page_is_lost_after_the_last_copy_of_the_keys() throws IOException {
    save(write(new StoreOptions(300, 600, 4000, 1 << 20, 0)));
    SplittableRandom random = new SplittableRandom(3);
    int lost = 0;
    for (int i = 0; i < 200; i++) {
      int file = random.nextInt(view.files().size());
      int lostNow = lostAfter(file, content -> flipped(content, random.nextInt(content.length)));
      assertThat(lostNow).isLessThan(10);
      lost += lostNow;
    }
    assertThat(lost).isPositive();
  }

  /// A start fails only if both lack the same keys.
  @Test
  void the_keys_of_a_damaged_page_are_found_although_others_are_damaged() throws IOException {
    save(write(new StoreOptions(300, 600, 4000, 1 << 20, 0)));
    String keyLog = view.files().getLast().file().name();
    byte[] intact = disk.content(keyLog);
    SplittableRandom random = new SplittableRandom(7);
    int failures = 0;
    for (int i = 0; i < 200; i++) {
      disk.put(keyLog, flipped(intact.clone(), random.nextInt(intact.length)));
      int file = random.nextInt(segments);
      try {
        lostAfter(file, content -> flipped(content, random.nextInt(content.length)));
      } catch (IOException _) {
        failures++;
      }
    }
    assertThat(failures).isLessThan(10);
  }

  @Test
  void a_server_of_66f3b49_finds_the_keys_in_the_files_of_the_pages() throws IOException {
    KvStateMachine state = write(new StoreOptions(300, 600, 4000, 1 << 20, 0));
    List<StateFile.Part> parts = new ArrayList<>();
    for (Segment segment : state.log().segments()) {
      Encoder pages = new Encoder();
      for (int i = 0; i < segment.writtenPages(); i++) {
        ByteBuffer keys = segment.page(i).withoutValues(new Encoder());
        pages.bytes(Bytes.copyOf(keys, keys.remaining()));
      }
      Bytes content = pages.toBytes();
      StateFile file = Objects.requireNonNull(segment.stored()).part().file();
      file.append(
          new Encoder().u64(0).u32(12 + content.length()).raw(content).toBytes().asBuffer());
      parts.add(file.sync());
    }
    state.log().keyLog().restoreNothing();
    save(state);
    parts.addAll(view.files().subList(parts.size(), view.files().size()));
    view = new FilesOf(view, parts);
    int lost = 0;
    for (int file = 0; file < segments; file++) {
      lost += lostAfter(file, content -> flipped(content, content.length / 3));
    }
    assertThat(lost).isPositive();
  }

  private record FilesOf(StateMachine.View view, List<StateFile.Part> files)
      implements StateMachine.View {
    @Override
    public void writeTo(OutputStream out) throws IOException {
      view.writeTo(out);
    }

    @Override
    public void saveTo(OutputStream out) throws IOException {
      view.saveTo(out);
    }
  }

  /// It has written its files while there were others.
  @Test
  void one_page_is_lost_after_the_other_members_are_gone() throws IOException {
    files = new TestFiles(disk);
    files.areOnlyCopy = false;
    save(write(new StoreOptions(300, 600, 4000, 1 << 20, 0), files));
    files.areOnlyCopy = true;
    SplittableRandom random = new SplittableRandom(3);
    for (int i = 0; i < 200; i++) {
      int file = random.nextInt(view.files().size());
      assertThat(lostAfter(file, content -> flipped(content, random.nextInt(content.length))))
          .isLessThan(10);
    }
  }

  /// Their keys are in another file.
  @Test
  void only_values_are_lost_with_any_missing_file() throws IOException {
    save(write(new StoreOptions(300, 600, 4000, 1 << 20, 0)));
    int lost = 0;
    for (int file = 0; file < view.files().size(); file++) {
      lost += lostAfter(file, _ -> new byte[0]);
    }
    assertThat(lost).isGreaterThan(expected.count() / 2);
  }

  /// It can have several pages, but not with their keys.
  @Test
  void only_values_are_lost_with_a_sector() throws IOException {
    save(write(new StoreOptions(300, 600, 4000, 1 << 20, 0)));
    int lost = 0;
    for (int file = 0; file < view.files().size(); file++) {
      int length = disk.content(view.files().get(file).file().name()).length;
      for (int from = 0; from < length; from += 100) {
        int first = from;
        lost +=
            lostAfter(
                file,
                content -> {
                  Arrays.fill(content, first, Math.min(first + 300, length), (byte) 0);
                  return content;
                });
      }
    }
    assertThat(lost).isPositive();
  }

  /// Other blocks can stand between a damaged page and the next one.
  @Test
  void one_page_is_lost_with_any_byte_and_the_index() throws IOException {
    SplittableRandom random = new SplittableRandom(5);
    for (int i = 0; i < 300; i++) {
      int file = random.nextInt(segments);
      Damage ofPageAndIndex =
          content -> flipped(flipped(content, random.nextInt(content.length)), content.length - 5);
      assertThat(lostAfter(file, ofPageAndIndex)).isLessThan(20);
    }
  }

  @Test
  void one_page_is_lost_with_the_index_after_the_last_copy_of_the_keys() throws IOException {
    save(write(new StoreOptions(300, 600, 4000, 1 << 20, 0)));
    SplittableRandom random = new SplittableRandom(6);
    int lost = 0;
    for (int i = 0; i < 200; i++) {
      int file = random.nextInt(segments - 1); // the last one has no index yet
      Damage ofPageAndIndex =
          content -> flipped(flipped(content, random.nextInt(content.length)), content.length - 5);
      int lostNow = lostAfter(file, ofPageAndIndex);
      assertThat(lostNow).isLessThan(10);
      lost += lostNow;
    }
    assertThat(lost).isPositive();
  }

  /// A start then reads a page that the last copy of the keys covers.
  @Test
  void one_page_is_lost_before_changes_that_were_cleaned_away() throws IOException {
    KvStateMachine state = write(options);
    SplittableRandom random = new SplittableRandom(4);
    for (int i = 0; i < 100; i++) {
      state.store().apply(new Command.Put(key(0), Bytes.wrap(new byte[100])));
      state.store().apply(new Command.Compact(state.store().revision(), false));
      while (state.store().continueCompaction()) {}
      files.finish();
      save(state);
      for (int file = 0; file < view.files().size(); file++) {
        assertThat(lostAfter(file, content -> flipped(content, random.nextInt(content.length))))
            .isLessThan(10);
      }
    }
  }

  /// The new member cannot get a damaged file. It asks again and again.
  @Test
  void each_damaged_file_is_replaced_when_a_new_member_needs_it() throws IOException {
    SplittableRandom random = new SplittableRandom(5);
    for (int i = 0; i < 300; i++) {
      StateFile file = view.files().get(random.nextInt(view.files().size())).file();
      byte[] content = disk.content(file.name());
      int at = content.length - 1 - random.nextInt(i % 2 == 0 ? 40 : content.length);
      disk.put(file.name(), flipped(content.clone(), at));
      KvStateMachine state = start();
      files.released.clear();
      for (int asked = 0; asked < 10; asked++) {
        state.checkFiles(Optional.of(file.name()));
        if (files.missing.question().isPresent()) {
          files.missing.notFoundWithout(List.of());
        }
        do {
          while (state.store().continueCompaction()) {}
        } while (files.proceed());
      }
      assertThat(files.released).as("damaged at %d of %d", at, content.length).contains(file);
      disk.put(file.name(), content);
    }
  }

  private static byte[] flipped(byte[] content, int at) {
    content[at] ^= 1;
    return content;
  }
}

package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KeyValue;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.LostValueException;
import io.quorate.kv.state.KvView;
import io.quorate.runtime.StateMachine;
import io.quorate.wal.memory.FaultPlan;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.memory.Operation;
import io.quorate.wal.snapshot.StateFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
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
    save(write(options));
  }

  private KvStateMachine write(StoreOptions options) throws IOException {
    files = new TestFiles(disk);
    return write(options, files);
  }

  private static KvStateMachine write(StoreOptions options, TestFiles files) throws IOException {
    KvStateMachine state = new KvStateMachine(options, PageMemory.withCaches(0));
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
    state.store().continueCompaction();
    files.finish();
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
    KvStateMachine state = new KvStateMachine(options, PageMemory.withCaches(0));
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

  /// The log may lack deletions, and their keys must not come back.
  @Test
  void a_start_without_a_copy_of_the_keys_fails() throws IOException {
    for (StateFile.Part copy : view.files().subList(segments, view.files().size())) {
      disk.put(copy.file().name(), new byte[0]);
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
    save(state);
    int file = 0;
    while (disk.content(view.files().get(file).file().name()).length < value.length) {
      file++;
    }
    Damage ofValueAndIndex =
        content -> flipped(flipped(content, content.length - value.length), content.length - 5);
    assertThat(lostAfter(file, ofValueAndIndex)).isBetween(1, 10);
  }

  /// Their keys are in another file.
  @Test
  void only_values_are_lost_with_any_missing_file() throws IOException {

    int lost = 0;
    for (int file = 0; file < view.files().size(); file++) {
      lost += lostAfter(file, _ -> new byte[0]);
    }
    assertThat(lost).isGreaterThan(expected.count() / 2);
  }

  /// It can have several pages, but not with their keys.
  @Test
  void only_values_are_lost_with_a_sector() throws IOException {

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
        var _ = state.view().files();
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

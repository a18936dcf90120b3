package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.LostValueException;
import io.quorate.kv.UnavailableValueException;
import io.quorate.kv.state.KvView;
import io.quorate.runtime.StateMachine;
import io.quorate.wal.memory.MemoryDisk;
import io.quorate.wal.snapshot.StateFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A member whose files are damaged and repaired again and again can be started at each step, and
/// has the same keys as the others.
class RepairedStartTest {
  private static final int KEYS = 40;
  private static final StoreOptions OPTIONS = new StoreOptions(300, 600, 3000, 5000, 0);

  private final MemoryDisk disk = new MemoryDisk();
  private final TestFiles files = new TestFiles(disk);
  private final KvStateMachine damaged = new KvStateMachine(OPTIONS, PageMemory.withCaches(0));
  private final KvStateMachine intact = new KvStateMachine(OPTIONS, PageMemory.withCaches(0));
  private int starts;

  RepairedStartTest() throws IOException {
    files.areOnlyCopy = false;
    damaged.useFiles(files);
  }

  static List<Long> seeds() {
    return new SplittableRandom(1).longs(9).boxed().toList();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_start_finds_the_same_keys_at_each_step(long seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    for (int i = 0; i < 1500; i++) {
      Command command = command(random);
      damaged.store().apply(command);
      intact.store().apply(command);
      while (intact.store().continueCompaction()) {}
      if (random.nextInt(20) == 0) {
        damage(random);
      }
      if (random.nextInt(20) == 0) {
        damaged.checkFiles(Optional.empty());
      }
      for (int steps = random.nextInt(3); steps > 0; steps--) {
        damaged.store().continueCompaction();
        files.proceed();
      }
      if (random.nextInt(4) == 0) {
        fetch();
      }
      if (random.nextInt(10) == 0) {
        start();
      }
    }
    assertThat(starts).isGreaterThan(0);
  }

  private Command command(SplittableRandom random) {
    Bytes key = Bytes.utf8("key%02d".formatted(random.nextInt(KEYS)));
    return switch (random.nextInt(40)) {
      case 0 -> new Command.Compact(intact.store().revision(), false);
      case 1, 2, 3, 4, 5, 6, 7, 8, 9, 10 -> new Command.DeleteRange(key, Bytes.EMPTY, false);
      default -> new Command.Put(key, Bytes.wrap(new byte[random.nextInt(100)]));
    };
  }

  private void damage(SplittableRandom random) {
    List<StateFile> used = new ArrayList<>(files.created);
    used.removeAll(files.released);
    if (!used.isEmpty()) {
      String name = used.get(random.nextInt(used.size())).name();
      byte[] content = disk.content(name);
      if (content.length > 0) {
        content[random.nextInt(content.length)] ^= 1;
        disk.put(name, content);
      }
    }
  }

  private void fetch() throws Exception {
    Optional<Bytes> question = files.missing.question();
    if (question.isPresent()) {
      files.missing.answered(intact.part(question.get()).call());
    }
  }

  private void start() throws IOException {
    StateMachine.View view = damaged.view();
    ByteArrayOutputStream saved = new ByteArrayOutputStream();
    view.saveTo(saved);
    TestFiles others = new TestFiles(new MemoryDisk());
    others.areOnlyCopy = false;
    KvStateMachine started = new KvStateMachine(OPTIONS, PageMemory.withCaches(0));
    started.useFiles(others);
    try {
      started.load(new ByteArrayInputStream(saved.toByteArray()), view.files()).run();
    } catch (IOException | UnavailableValueException | LostValueException _) {
      return; // the member fetches the state
    }
    starts++;
    assertThat(keys(started)).isEqualTo(keys(intact));
  }

  private static List<String> keys(KvStateMachine state) {
    KvView view = state.store().view();
    List<String> keys = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      KvOperation.Range request = new KvOperation.Range(Bytes.utf8("key%02d".formatted(i)));
      keys.add(i + ": " + ((KvResponse.Range) view.range(request)).count());
    }
    return keys;
  }
}
